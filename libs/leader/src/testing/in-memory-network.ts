import type { Envelope, ReplicaId } from '@quorumkit/raft';
import type { PeerIdentities } from '../wire/group-id/peer-identities.js';
import { parseIntroduction } from '../wire/group-id/introduction.js';
import type { Clock } from '../primitives/clock.js';
import type { PeerReceiver, PeerTransport } from '../wire/transport/peer-transport.js';

/**
 * Delivers messages between replicas in one process. Delivery is asynchronous, as on a real network. A test can cut
 * links in one or both directions, and can simulate the exit of a process.
 */
export class InMemoryNetwork {
  private readonly receivers = new Map<string, PeerReceiver>();
  private readonly cuts = new Set<string>();
  private readonly peerIdentities = new Map<string, PeerIdentities>();

  constructor(
    private readonly clock: Clock,
    /** The latency of each message, in ms. */
    public delayMs = 0,
  ) {}

  /** Messages for which this function returns false are dropped. */
  filter: (envelope: Envelope) => boolean = () => true;

  /**
   * Creates the transport for the member `self`.
   *
   * @param peerIdentities - Checks the group ids of the member's peers. Without it, they are not checked.
   */
  transport(self: string, peerIdentities?: PeerIdentities): PeerTransport {
    let own: PeerReceiver | undefined;
    return {
      open: (receiver) => {
        own = receiver;
        this.peerIdentities.delete(self);
        if (peerIdentities !== undefined) this.peerIdentities.set(self, peerIdentities);
        this.receivers.set(self, receiver);
      },
      send: (envelope) => {
        if (own !== undefined) this.carry(own, envelope);
      },
      close: () => {
        if (own !== undefined && this.receivers.get(self) === own) this.receivers.delete(self);
        own = undefined;
        return Promise.resolve();
      },
    };
  }

  /** Drops all messages from `from` to `to` until `heal` is called. */
  cut(from: string, to: string): void {
    this.cuts.add(`${from}>${to}`);
  }

  /** Cuts the links between `id` and each of `others`, in both directions. */
  isolate(id: string, others: readonly string[]): void {
    for (const other of others) {
      if (other === id) continue;
      this.cut(id, other);
      this.cut(other, id);
    }
  }

  /** Whether the link is cut in either direction, so that a request or its response would be lost. */
  isCut(from: string, to: string): boolean {
    return this.cuts.has(`${from}>${to}`) || this.cuts.has(`${to}>${from}`);
  }

  heal(): void {
    this.cuts.clear();
  }

  /** Simulates the exit of the process of `id`. The members that it can reach see their connections to it break. */
  announceGone(id: string): void {
    for (const [other, receiver] of [...this.receivers]) {
      if (other !== id && !this.cuts.has(`${id}>${other}`)) receiver.peerGone(id as ReplicaId);
    }
  }

  private carry(sender: PeerReceiver, envelope: Envelope): void {
    const { from, to, message } = envelope;
    const drop = (why: string): void => sender.dropped({ peer: to, messageKind: message.kind, why });
    if (this.cuts.has(`${from}>${to}`) || !this.filter(envelope)) return drop('the link is cut');
    const deliver = (): void => {
      const receiver = this.receivers.get(to);
      if (receiver === undefined) return drop('no process is listening at that address');
      const why = this.otherGroup(envelope, introduction);
      return why === undefined ? receiver.message(from, message) : drop(why);
    };
    const introduction = this.peerIdentities.get(from)?.header;
    if (this.delayMs === 0) this.clock.defer(deliver);
    else this.clock.setTimer(this.clock.now() + this.delayMs, deliver);
  }

  private otherGroup({ from, to, message }: Envelope, introduction: string | undefined): string | undefined {
    const receiver = this.peerIdentities.get(to);
    const url = parseIntroduction(introduction)?.url;
    const other = message.kind.endsWith('Request')
      ? receiver?.called(from, introduction, url)
      : receiver?.responded(from, introduction, url ?? '', false);
    return other && `it belongs to group ${other.own}, not ${other.theirs}`;
  }
}
