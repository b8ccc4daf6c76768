import type { Clock } from '../primitives/clock.js';
import type { MemberOptions } from '../primitives/member.js';
import type { Leader } from './directory-options.js';
import type { DirectorySettings } from './parse-directory-options.js';
import { type KnownMembers, allMembersOf, learnMembers, initialMembers } from './known-members.js';
import type { MemberCalls } from '../wire/calls/member-calls.js';
import type { MemberReply, MemberStatus } from '../wire/calls/member-status.js';
import { MemberProbe } from './member-probe.js';
import { groupNamedByMost } from './own-group.js';

/** More than a directory can know at a time, so that only the probes of former members are evicted. */
const probesMax = 128;

/** Requests the status of members, and updates the known membership from each response. */
export class StatusProbes {
  private readonly byUrl = new Map<string, MemberProbe>();
  /** The group id that each member has reported, by member id. */
  private readonly groupIds = new Map<string, string>();
  private readonly foreignMembers = new Map<string, string>();
  /** The ids of the members whose last status request failed. */
  private readonly unreachable = new Set<string>();
  private ownGroup: string | undefined;
  private latest: KnownMembers;

  constructor(
    private readonly settings: DirectorySettings,
    private readonly calls: MemberCalls,
    private readonly clock: Clock,
  ) {
    this.latest = initialMembers(settings.members);
  }

  get known(): KnownMembers {
    return this.latest;
  }

  /** The id of the group that the directory tracks, or undefined until a member has reported one. */
  get groupId(): string | undefined {
    return this.ownGroup;
  }

  /**
   * Requests the status of one member, or joins a request to that member that is already in flight. When the promise
   * resolves, `known` already reflects the response.
   */
  query(member: MemberOptions): Promise<MemberReply> {
    return this.of(member).query((timeoutMs) => this.probeSeparately(member, timeoutMs));
  }

  /** Returns the probe of a member's address, which knows how quickly the member responds. */
  of({ id, url }: Pick<MemberOptions, 'id' | 'url'>): MemberProbe {
    const onSlow = (ms: number): void =>
      this.settings.trace({ kind: 'memberFailed', member: id, what: 'latency', why: describeSlow(id, ms) });
    const probe = this.byUrl.get(url) ?? new MemberProbe(this.clock, this.settings.probeTimeoutMs, onSlow);
    this.byUrl.delete(url);
    this.byUrl.set(url, probe);
    if (this.byUrl.size > probesMax) this.byUrl.delete(this.byUrl.keys().next().value as string);
    return probe;
  }

  /** Describes the members whose last response was late, or returns undefined if there are none. */
  slowness(): string | undefined {
    const slow = this.latest.members.filter((member) => this.of(member).roundTripMs > this.settings.probeTimeoutMs);
    return slow.map((member) => describeSlow(member.id, this.of(member).roundTripMs)).join('; ') || undefined;
  }

  /** Requests the status of one member without sharing the request with other callers. */
  async probeSeparately(member: MemberOptions, timeoutMs: number = this.of(member).lateMs): Promise<MemberReply> {
    const reply = await this.calls.status(member, timeoutMs);
    if (reply.kind !== 'status') {
      this.unreachable.add(member.id);
      return reply;
    }
    this.unreachable.delete(member.id);
    const foreignMember = this.foreignMemberIn(member, reply.status);
    if (foreignMember !== undefined) return { kind: 'silent', why: foreignMember };
    this.learn(reply.status);
    return reply;
  }

  /** Records the leader as the only known member. This is used for groups that have no member list. */
  found({ id, url }: Leader): void {
    this.latest = initialMembers([{ id, url, priority: 1 }]);
  }

  /**
   * Returns an explanation if the response comes from a member of another group, or undefined if the response can be
   * used.
   */
  private foreignMemberIn({ id, url }: MemberOptions, status: MemberStatus): string | undefined {
    const groupId = status.groupId ?? undefined;
    if (groupId === undefined) this.groupIds.delete(id);
    else this.groupIds.set(id, groupId);
    const before = this.ownGroup;
    // On a server, one member can run a restored group, so the ids that stopped members once reported must not outvote it.
    const counted = allMembersOf(this.latest).filter(
      (member) => !(status.sharesLog && this.unreachable.has(member.id)),
    );
    this.ownGroup = groupNamedByMost(counted, this.groupIds) ?? before;
    // Most members now report a different group id, so discard the discovered members: they may be in the wrong group.
    if (before !== undefined && this.ownGroup !== before) this.latest = initialMembers(this.settings.members);
    if (groupId === undefined || groupId === this.ownGroup) {
      this.foreignMembers.delete(id);
      return undefined;
    }
    const why = `${url} belongs to group ${groupId}, but the other members belong to ${this.ownGroup}: correct the URL of ${id} in this process, or the settings of ${id}`;
    if (this.foreignMembers.get(id) !== groupId)
      this.settings.trace({ kind: 'memberFailed', member: id, what: 'group', why });
    this.foreignMembers.set(id, groupId);
    return why;
  }

  private learn({ id, configuration, configurationProblem }: Extract<MemberReply, { kind: 'status' }>['status']): void {
    if (configurationProblem !== undefined)
      this.settings.trace({ kind: 'memberFailed', member: id, what: 'configuration', why: configurationProblem });
    if (configuration === null) return;
    const before = this.latest;
    this.latest = learnMembers(before, configuration);
    const { members, asOfIndex } = this.latest;
    if (members !== before.members) this.settings.trace({ kind: 'membersLearned', from: id, asOfIndex, members });
  }
}

function describeSlow(id: string, roundTripMs: number): string {
  return `${id} is slow: its last status response took ${Math.round(roundTripMs)} ms`;
}
