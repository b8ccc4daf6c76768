import type { LogStore, PeerTransport, PortDecorators } from '@quorumkit/leader';
import type { FaultBoard } from '@toystore/service';
import { withMethods } from '../replication/with-methods.js';

type PeerReceiver = Parameters<PeerTransport['open']>[0];
type Envelope = Parameters<PeerTransport['send']>[0];
type Message = Envelope['message'];
type Batch = Parameters<LogStore['append']>[0];

/**
 * Lets a test kill the leader at two steps of replicating a command, which is a log entry that contains orders:
 *
 * - `before-send`: the command is durable on the leader, and no follower has received it. The leader sends an entry
 *   while it is still writing it, so this class drops all outgoing messages until the write has finished.
 * - `before-commit`: a follower has acknowledged the command, and the leader has not processed that response.
 *
 * It wraps the leader's transport and log store. `board.pass` kills the process if the test has armed that step.
 */
export class PeerKillPoints {
  /** The log index of the last command that the leader has tried to send. Each command passes each step only once. */
  private sentIndex = 0;
  /** For `before-commit`: the log index of the last command that a follower has acknowledged. */
  private acknowledgedIndex = 0;
  /** For `before-send`: the log index of the last entry that is durable on this replica. */
  private durableIndex = 0;
  /** For `before-send`: the log index of the command that was withheld. The process dies once it is durable. */
  private withheldIndex: number | undefined;

  constructor(private readonly board: FaultBoard) {}

  get decorators(): Required<Pick<PortDecorators, 'store' | 'transport'>> {
    return { store: (real) => this.wrapStore(real), transport: (real) => this.wrapTransport(real) };
  }

  private wrapTransport(real: PeerTransport): PeerTransport {
    return withMethods(real, {
      open: (receiver) => real.open(this.wrapReceiver(receiver)),
      send: (envelope) => {
        this.onSend(envelope);
        if (this.withheldIndex === undefined) real.send(envelope);
      },
    });
  }

  private wrapReceiver(real: PeerReceiver): PeerReceiver {
    return withMethods(real, {
      message: (from, message) => {
        this.onResponse(message);
        real.message(from, message);
      },
    });
  }

  private wrapStore(real: LogStore): LogStore {
    return withMethods(real, {
      append: async (batch) => {
        // New entries reuse the indexes of truncated ones, so those indexes must no longer count as sent.
        if (batch.truncateFrom !== undefined) this.sentIndex = Math.min(this.sentIndex, batch.truncateFrom - 1);
        await real.append(batch);
        this.onDurable(batch);
      },
    });
  }

  private onSend({ message }: Envelope): void {
    if (message.kind !== 'appendRequest') return;
    const last = message.entries.findLast(({ kind, term }) => kind === 'command' && term === message.term)?.index;
    if (last === undefined || last <= this.sentIndex) return;
    this.sentIndex = last;
    if (this.board.isNext('before-send')) {
      this.withheldIndex = last;
      this.killIfWithheldIsDurable();
    } else {
      // The process survives this passage, so the board only counts it.
      this.board.pass('before-send');
    }
  }

  private onDurable({ entries }: Batch): void {
    const last = entries.at(-1);
    if (last !== undefined) this.durableIndex = last.index;
    this.killIfWithheldIsDurable();
  }

  private killIfWithheldIsDurable(): void {
    if (this.withheldIndex === undefined || this.withheldIndex > this.durableIndex) return;
    const what = `entry ${this.withheldIndex} is durable here and was not sent to any follower`;
    this.withheldIndex = undefined;
    this.board.pass('before-send', what);
  }

  private onResponse(message: Message): void {
    if (message.kind !== 'appendResponse' || message.matchIndex === undefined) return;
    const { matchIndex } = message;
    // Only the first follower to acknowledge the entry triggers the injected crash. In a group of three, the leader
    // would commit the entry as soon as it processed this response.
    if (matchIndex < this.sentIndex || this.acknowledgedIndex >= this.sentIndex) return;
    this.acknowledgedIndex = this.sentIndex;
    this.board.pass('before-commit', `a follower has entry ${this.sentIndex}, which is not committed here`);
  }
}
