import { type Clock, sleep } from '../primitives/clock.js';
import type { Leader } from './directory-options.js';
import type { DirectorySettings } from './parse-directory-options.js';
import type { MemberCalls } from '../wire/calls/member-calls.js';
import type { StatusProbes } from './status-probes.js';
import { anyMember, type MemberStatus } from '../wire/calls/member-status.js';
import type { Search } from './search.js';
import type { TermFloor } from './term-floor.js';

/**
 * The maximum number of hops in one round of the search. Each hop after the first queries the leaders that the previous
 * hop reported. A reported leader may have transferred leadership, and then reports its successor.
 */
const hopsMax = 4;
const pollGrowth = 1.3;
const pollGrowthMax = 10;

/**
 * Finds the leader of a group that has no member list. The search queries the instances that respond at the configured
 * addresses, and then the leaders that those instances report.
 *
 * Without a member list, there is no majority to count. The search therefore accepts only an instance that reports
 * itself as the leader, at its own URL and while its lease is valid. If several instances do so, the one with the
 * highest term wins.
 */
export class AddressSearch implements Search {
  private cancelled = false;

  constructor(
    private readonly settings: DirectorySettings,
    private readonly probes: StatusProbes,
    private readonly calls: MemberCalls,
    private readonly clock: Clock,
  ) {}

  async find(floor: TermFloor, beginRound: () => (leader: Leader) => boolean): Promise<Leader | undefined> {
    this.cancelled = false;
    const startedAt = this.clock.now();
    for (let round = 0; !this.cancelled; round++) {
      const isAcceptable = beginRound();
      const requestedAt = this.clock.now();
      const leaders = await this.probe();
      if (this.cancelled) return undefined;
      for (const each of leaders) floor.confirmed(each, requestedAt);
      const [leader] = leaders
        .filter((each) => each.term >= floor.term && isAcceptable(each))
        .sort((left, right) => right.term - left.term);
      if (leader !== undefined) {
        this.probes.found(leader);
        this.settings.trace({ kind: 'adopted', leader, searchedMs: this.clock.now() - startedAt });
        return leader;
      }
      this.settings.trace({ kind: 'waiting', why: 'no reachable member is the leader' });
      await sleep(this.clock, this.settings.pollIntervalMs * Math.min(pollGrowth ** round, pollGrowthMax));
    }
    return undefined;
  }

  cancel(): void {
    this.cancelled = true;
  }

  private async probe(): Promise<readonly Leader[]> {
    const leaders: Leader[] = [];
    const queried = new Set<string>();
    let urls = new Set([...this.settings.addresses, ...this.probes.known.members.map(({ url }) => url)]);
    for (let hop = 0; hop < hopsMax && urls.size > 0; hop++) {
      const named = new Set<string>();
      await Promise.all(
        [...urls].map(async (url) => {
          queried.add(url);
          const status = await this.statusAt(url);
          if (status === undefined) return;
          if (leadsAt(url, status)) leaders.push(Object.freeze({ id: status.id, url, term: status.term }));
          else if (status.leaderUrl !== undefined) named.add(status.leaderUrl);
        }),
      );
      urls = new Set([...named].filter((url) => !queried.has(url)));
    }
    return leaders;
  }

  private async statusAt(url: string): Promise<MemberStatus | undefined> {
    const reply = await this.probes
      .of({ id: url, url })
      .query((timeoutMs) => this.calls.status({ id: anyMember, url, priority: 1 }, timeoutMs));
    if (reply.kind === 'status') return reply.status;
    this.settings.trace({ kind: 'memberFailed', member: url, what: 'status', why: reply.why });
    return undefined;
  }
}

/**
 * Whether the status shows that the instance at `url` is the leader. A load-balanced address may route the next call to
 * another instance, so the status counts only if `url` is the leader's own URL.
 */
function leadsAt(url: string, { role, inOffice, leaderUrl, leaderContactAgeMs }: MemberStatus): boolean {
  return role === 'leader' && inOffice && leaderUrl === url && leaderContactAgeMs === 0;
}
