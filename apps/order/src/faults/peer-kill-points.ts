import type { LogStore, PeerTransport, PortDecorators } from '@quorumkit/leader';
import type { FaultBoard } from '@toystore/service';
import { withMethods } from '../replication/with-methods.js';

type PeerReceiver = Parameters<PeerTransport['open']>[0];
type Envelope = Parameters<PeerTransport['send']>[0];
type Message = Envelope['message'];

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
  /** The last command that the leader has tried to send. Each command passes each step only once. */
  private command: { readonly index: number; stage: 'withheld' | 'sent' | 'done' } = { index: 0, stage: 'done' };
  /** The log index of the last entry that is durable on this replica. */
  private durableIndex = 0;

  constructor(private readonly board: FaultBoard) {}

  get decorators(): Required<Pick<PortDecorators, 'store' | 'transport'>> {
    return { store: (real) => this.wrapStore(real), transport: (real) => this.wrapTransport(real) };
  }

  private wrapTransport(real: PeerTransport): PeerTransport {
    return withMethods(real, {
      open: (receiver) => real.open(this.wrapReceiver(receiver)),
      send: (envelope) => {
        this.onSend(envelope);
        if (this.command.stage !== 'withheld') real.send(envelope);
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
        const { truncateFrom = Infinity, entries } = batch;
        // New entries reuse the indexes of truncated ones, so those indexes must no longer count as sent.
        if (truncateFrom <= this.command.index) this.command = { index: truncateFrom - 1, stage: 'done' };
        await real.append(batch);
        this.durableIndex = entries.at(-1)?.index ?? this.durableIndex;
        this.killIfWithheldIsDurable();
      },
    });
  }

  private onSend({ message }: Envelope): void {
    if (message.kind !== 'appendRequest') return;
    const index = message.entries.findLast(({ kind, term }) => kind === 'command' && term === message.term)?.index;
    if (index === undefined || index <= this.command.index) return;
    const isFatal = this.board.isNext('before-send');
    this.command = { index, stage: isFatal ? 'withheld' : 'sent' };
    if (isFatal) this.killIfWithheldIsDurable();
    else this.board.pass('before-send');
  }

  private killIfWithheldIsDurable(): void {
    const { index, stage } = this.command;
    if (stage !== 'withheld' || index > this.durableIndex) return;
    this.command.stage = 'sent';
    this.board.pass('before-send', `entry ${index} is durable here and was not sent to any follower`);
  }

  /** In a group of three, the leader would commit the command as soon as it processed the first acknowledgement. */
  private onResponse(message: Message): void {
    const { index, stage } = this.command;
    if (stage !== 'sent' || message.kind !== 'appendResponse' || (message.matchIndex ?? 0) < index) return;
    this.command.stage = 'done';
    this.board.pass('before-commit', `a follower has entry ${index}, which is not committed here`);
  }
}
