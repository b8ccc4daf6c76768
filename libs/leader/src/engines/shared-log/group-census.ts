import type { SharedLogEngine } from '../../log-store/shared-log.js';
import type { Clock, Timer } from '../../primitives/clock.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { MemberCalls } from '../../wire/calls/member-calls.js';
import { parseIntroduction } from '../../wire/group-id/introduction.js';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';

/** An engine whose settings select one of several logs that a server may have for the same group name. */
export interface IdentifiedEngine extends SharedLogEngine {
  readonly identity?: {
    readonly groupId: string;
    /** Tells the operator how to correct a member that has another id. It has no final period. */
    readonly advice: string;
  };
}

interface GroupCensusOptions {
  /** The configured members, without this one. */
  readonly peers: readonly MemberOptions[];
  readonly identities: PeerIdentities;
  readonly advice: string;
  readonly calls: Pick<MemberCalls, 'status' | 'close'>;
  readonly clock: Clock;
}

const intervalMs = 1000;
const timeoutMs = 3000;

/**
 * Counts the group ids of the configured members. A member on a server needs no votes, so one whose settings select
 * another log would lead that log alone. It may therefore lead only while its id is the most common one.
 *
 * A peer's id counts until the peer reports another, so that an outage of the majority does not release the minority.
 * A peer that has never responded, or that reports no id, counts for no group.
 */
export class GroupCensus {
  /** The id of each peer whose first query has ended. It is undefined if the peer has reported none. */
  private readonly groupIds = new Map<string, string | undefined>();
  private readonly timers = new Map<string, Timer>();
  private changed: (() => void) | undefined;

  constructor(private readonly options: GroupCensusOptions) {}

  /** Whether this member's id is the most common one, whatever the outstanding first queries return. */
  get mayLead(): boolean {
    const outstandingCount = this.options.peers.length - this.groupIds.size;
    return this.ownCount > this.rivals.length + outstandingCount;
  }

  /** Describes the other group that keeps this member from leading, if there is one. */
  get problem(): string | undefined {
    const { rivals, options } = this;
    if (rivals.length < this.ownCount) return undefined;
    const theirs = this.groupIds.get(rivals[0] as string);
    return `ANOTHER GROUP: this member does not lead, because it belongs to ${options.identities.own.id}, and ${rivals.join(' and ')} last reported ${theirs}. ${options.advice}`;
  }

  /** @param changed - Called immediately, and whenever `mayLead` may have changed. */
  start(changed: () => void): void {
    this.changed = changed;
    changed();
    for (const peer of this.options.peers) void this.query(peer);
  }

  /** Counts a caller's `x-leader-group` header, so that a starting peer is known here before it can lead. */
  called(header: unknown): void {
    const caller = parseIntroduction(header);
    const peer = this.options.peers.find(({ url }) => url === caller?.url);
    if (peer !== undefined && caller?.isSettled === true) this.record(peer, caller.groupId);
  }

  async close(): Promise<void> {
    this.changed = undefined;
    for (const timer of this.timers.values()) timer.cancel();
    await this.options.calls.close();
  }

  private get ownCount(): number {
    return 1 + this.peersIn(this.options.identities.own.id).length;
  }

  /** The peers of the largest other group. */
  private get rivals(): readonly string[] {
    const others = [...this.groupIds.values()].filter(
      (id) => id !== undefined && id !== this.options.identities.own.id,
    );
    return others.map((id) => this.peersIn(id)).sort((left, right) => right.length - left.length)[0] ?? [];
  }

  private peersIn(groupId: string | undefined): readonly string[] {
    return this.options.peers.map(({ id }) => id).filter((id) => this.groupIds.get(id) === groupId);
  }

  private async query(peer: MemberOptions): Promise<void> {
    const { calls, clock, identities } = this.options;
    const reply = await calls.status(peer, timeoutMs);
    if (this.changed === undefined) return;
    if (reply.kind === 'status') identities.responded(peer.id, reply.status.groupId, peer.url, false);
    this.record(peer, reply.kind === 'status' ? (reply.status.groupId ?? undefined) : this.groupIds.get(peer.id));
    const timer = clock.setTimer(clock.now() + intervalMs, () => void this.query(peer));
    this.timers.set(peer.id, timer);
  }

  private record(peer: MemberOptions, groupId: string | undefined): void {
    this.groupIds.set(peer.id, groupId);
    this.changed?.();
  }
}
