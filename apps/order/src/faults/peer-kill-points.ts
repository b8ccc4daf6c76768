import type { LogStore, PeerTransport, PortDecorators } from '@quorumkit/leader';
import type { FaultBoard } from '@toystore/service';
import { withMethods } from '../replication/with-methods.js';

type PeerReceiver = Parameters<PeerTransport['open']>[0];
type Envelope = Parameters<PeerTransport['send']>[0];
type Message = Envelope['message'];
type Batch = Parameters<LogStore['append']>[0];

/**
 * Lets a test kill the leader at the replication steps `before-send` and `before-commit`. It observes the leader's
 * AppendEntries requests, the followers' responses and the writes to the leader's own log. Only command entries trigger
 * a kill, because they contain the orders.
 */
export class PeerKillPoints {
  /**
   * The log index of the last command sent to a follower. `matchedIndex` is the last one that a follower acknowledged.
   */
  private sentIndex = 0;
  private matchedIndex = 0;
  private durableIndex = 0;
  /** The process exits as soon as the entry at this index is durable. Until then, it sends no messages. */
  private killAtIndex: number | undefined;

  constructor(private readonly board: FaultBoard) {}

  get decorators(): Required<Pick<PortDecorators, 'store' | 'transport'>> {
    return { store: (real) => this.store(real), transport: (real) => this.transport(real) };
  }

  private transport(real: PeerTransport): PeerTransport {
    return withMethods(real, {
      open: (receiver) => real.open(this.receiver(receiver)),
      send: (envelope) => {
        this.sending(envelope);
        if (this.killAtIndex === undefined) real.send(envelope);
      },
    });
  }

  private receiver(real: PeerReceiver): PeerReceiver {
    return withMethods(real, {
      message: (from, message) => {
        this.onResponse(message);
        real.message(from, message);
      },
    });
  }

  private store(real: LogStore): LogStore {
    return withMethods(real, {
      append: async (batch) => {
        // New entries reuse the indexes of truncated ones, so those indexes must no longer count as sent.
        if (batch.truncateFrom !== undefined) this.sentIndex = Math.min(this.sentIndex, batch.truncateFrom - 1);
        await real.append(batch);
        this.durable(batch);
      },
    });
  }

  private sending({ message }: Envelope): void {
    if (message.kind !== 'appendRequest') return;
    const last = message.entries.findLast(({ kind, term }) => kind === 'command' && term === message.term)?.index;
    if (last === undefined || last <= this.sentIndex) return;
    this.sentIndex = last;
    if (!this.board.isNext('before-send')) {
      this.board.pass('before-send');
      return;
    }
    this.killAtIndex = last;
    this.dieWhenDurable();
  }

  private durable({ entries }: Batch): void {
    const last = entries.at(-1);
    if (last !== undefined) this.durableIndex = last.index;
    this.dieWhenDurable();
  }

  private dieWhenDurable(): void {
    if (this.killAtIndex === undefined || this.killAtIndex > this.durableIndex) return;
    const what = `entry ${this.killAtIndex} is durable here and was not sent to any follower`;
    this.killAtIndex = undefined;
    this.board.pass('before-send', what);
  }

  private onResponse(message: Message): void {
    if (message.kind !== 'appendResponse' || message.matchIndex === undefined) return;
    const { matchIndex } = message;
    // Only the first follower to acknowledge the entry triggers the injected crash. In a group of three, the leader
    // would commit the entry as soon as it processed this response.
    if (matchIndex < this.sentIndex || this.matchedIndex >= this.sentIndex) return;
    this.matchedIndex = this.sentIndex;
    this.board.pass('before-commit', `a follower has entry ${this.sentIndex}, which is not committed here`);
  }
}
