import type { MemberOptions } from '../primitives/member.js';
import { type Clock, sleep } from '../primitives/clock.js';
import { type LeaderDecision, decideLeader } from './decide-leader.js';
import type { Leader } from './directory-options.js';
import type { DirectorySettings } from './parse-directory-options.js';
import { allMembersOf, votersIn } from './known-members.js';
import type { MemberCalls } from '../wire/calls/member-calls.js';
import type { StatusProbes } from './status-probes.js';
import type { MemberReply } from '../wire/calls/member-status.js';
import type { Search } from './search.js';
import type { TermFloor } from './term-floor.js';

/** Returns a random number in [0, 1). */
export type Random = () => number;

const leaderAliveMs = 200;
/**
 * The maximum time that a round of status requests waits for replies, so that an unresponsive member does not delay a
 * decision on which the others agree.
 */
const settleMs = 60;
/**
 * The delay before a member is first asked to start an election. Replicas that detect a dead leader themselves elect a
 * new one within this time, and the request would only disrupt that election.
 */
const waitMs = 60;
/** How long a member is skipped as a candidate after it has declined to start an election, or has not won it. */
const skipCandidateMs = 1000;
/**
 * The poll interval starts to grow after this many rounds of status requests in which no member has come back online.
 */
const quickRounds = 40;
const pollGrowth = 1.3;
const pollGrowthMax = 10;

type Nomination = Extract<LeaderDecision, { kind: 'nominate' }>;

interface Round {
  readonly decision: LeaderDecision;
  readonly isAcceptable: (leader: Leader) => boolean;
}

/**
 * Searches for the leader of a group that has a member list. Each round queries all known members, and may accept a
 * leader or ask a member to start an election. Rounds repeat until a leader is found.
 *
 * Searches in different processes do not interfere with each other, because their election requests are rate-limited
 * with jitter and are postponed while an election is in progress.
 */
export class LeaderSearch implements Search {
  private readonly passedOver = new Map<string, number>();
  /** The ids of the members for which the last request failed with "connection refused". */
  private readonly gone = new Set<string>();
  private unchangedRounds = 0;
  private nominatedAt = -Infinity;
  private leaderlessSince: number | undefined;
  private cancelled = false;

  constructor(
    private readonly settings: DirectorySettings,
    private readonly probes: StatusProbes,
    private readonly calls: MemberCalls,
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  async find(
    floor: TermFloor,
    beginRound: () => (leader: Leader) => boolean,
    suspect: () => string | undefined,
  ): Promise<Leader | undefined> {
    this.cancelled = false;
    this.leaderlessSince = undefined;
    const startedAt = this.clock.now();
    // Members that have just started respond slowly. If their replies agree on a leader after their round of status
    // requests has timed out, that leader is still used.
    const lateRounds: Round[] = [];
    const nextRound = async (): Promise<Round> => {
      const isAcceptable = beginRound();
      const decision = await this.probe(floor, (late) => (lateRounds[0] = { isAcceptable, decision: late }));
      return { isAcceptable, decision };
    };
    for (this.unchangedRounds = 0; !this.cancelled; this.unchangedRounds++) {
      const { isAcceptable, decision } = lateRounds.pop() ?? (await nextRound());
      if (this.cancelled) return undefined;
      if (decision.kind === 'adopt') {
        const leader = this.leaderOf(decision);
        if (leader !== undefined && isAcceptable(leader)) {
          this.notifyUnaware(decision);
          this.settings.trace({ kind: 'adopted', leader, searchedMs: this.clock.now() - startedAt });
          return leader;
        }
      } else if (decision.kind === 'nominate') {
        await this.considerNomination(decision, suspect());
      } else {
        this.settings.trace({ kind: 'waiting', why: decision.why });
      }
      await sleep(
        this.clock,
        this.settings.pollIntervalMs *
          Math.min(pollGrowth ** Math.max(0, this.unchangedRounds - quickRounds), pollGrowthMax),
      );
    }
    return undefined;
  }

  cancel(): void {
    this.cancelled = true;
  }

  /**
   * Runs one round of status requests. A decision to adopt a leader is returned as soon as the replies support it. Any
   * other decision waits until all voters have replied or `settleMs` has passed. Members that are discovered through a
   * reply are queried in the same round.
   */
  private probe(floor: TermFloor, onLateLeader: (decision: LeaderDecision) => void): Promise<LeaderDecision> {
    const queried = new Set<string>();
    const replies = new Map<string, MemberReply>();
    const requestedAt = this.clock.now();
    let roundTripMs = 0;
    return new Promise((resolve) => {
      const decide = (): LeaderDecision => {
        const view = { voters: votersIn(this.probes.known), replies, leaderAliveMs, roundTripMs };
        const inAnyTerm = decideLeader({ ...view, newestTerm: 0 });
        if (inAnyTerm.kind === 'adopt') floor.confirmed(inAnyTerm, requestedAt);
        return decideLeader({ ...view, newestTerm: floor.term });
      };
      const conclude = (decision: LeaderDecision): void => {
        isConcluded = true;
        timer.cancel();
        resolve(decision);
      };
      const replied = (member: MemberOptions, reply: MemberReply): void => {
        if (reply.kind !== 'status')
          this.settings.trace({ kind: 'memberFailed', member: member.id, what: 'status', why: reply.why });
        else roundTripMs = Math.max(roundTripMs, this.probes.of(member).roundTripMs);
        if (reply.kind === 'gone') this.gone.add(member.id);
        else if (this.gone.delete(member.id)) this.unchangedRounds = 0;
        replies.set(member.id, reply);
        if (isConcluded) {
          const late = decide();
          if (late.kind === 'adopt') onLateLeader(late);
          return;
        }
        probeAll();
        const early = decide();
        if (early.kind === 'adopt' || votersIn(this.probes.known).every(({ id }) => replies.has(id))) conclude(early);
      };
      const probeAll = (): void => {
        for (const member of allMembersOf(this.probes.known)) {
          if (queried.has(member.id)) continue;
          queried.add(member.id);
          void this.probes.query(member).then((reply) => replied(member, reply));
        }
      };
      let isConcluded = false;
      const timer = this.clock.setTimer(this.clock.now() + settleMs, () => conclude(decide()));
      probeAll();
    });
  }

  private async considerNomination(decision: Nomination, suspect: string | undefined): Promise<void> {
    const now = this.clock.now();
    this.leaderlessSince ??= now;
    const { nominationIntervalMs } = this.settings;
    const pauseMs = nominationIntervalMs * (1 + this.random() / 2);
    if (now - this.leaderlessSince < waitMs || now - this.nominatedAt < pauseMs) return;
    for (const [id, until] of this.passedOver) if (until <= now) this.passedOver.delete(id);
    for (const nominee of decision.candidates) {
      if (this.passedOver.has(nominee)) continue;
      // If this candidate has not won by the time another election may be requested, the next candidate is tried.
      this.passedOver.set(nominee, now + skipCandidateMs);
      if (await this.nominate(nominee, decision, suspect)) return;
    }
    this.passedOver.clear();
  }

  // Asks the nominee to start an election. The other voters are first asked to forget the old leader, because they
  // would reject its PreVote until then.
  private async nominate(
    nominee: string,
    { observedTerm, reachable }: Nomination,
    suspect: string | undefined,
  ): Promise<boolean> {
    const nomination = { observedTerm, nominee, ...(suspect !== undefined && { suspect }) };
    const others = votersIn(this.probes.known).filter(({ id }) => id !== nominee && reachable.includes(id));
    await Promise.all(others.map((member) => this.calls.nominate(member, nomination, this.probes.of(member).lateMs)));
    const member = this.voter(nominee);
    if (member === undefined || this.cancelled) return false;
    this.nominatedAt = this.clock.now();
    const reply = await this.calls.nominate(member, nomination, this.probes.of(member).lateMs);
    this.settings.trace(
      reply.kind === 'accepted'
        ? { kind: 'nominated', nominee, observedTerm }
        : { kind: 'nominationRefused', nominee, why: reply.why },
    );
    return reply.kind === 'accepted';
  }

  private notifyUnaware({ leader, term, unaware }: Extract<LeaderDecision, { kind: 'adopt' }>): void {
    for (const id of unaware) {
      const member = this.voter(id);
      if (member === undefined) continue;
      void this.calls.hint(member, { term, leader }, this.probes.of(member).lateMs).then((why) => {
        if (why !== undefined) this.settings.trace({ kind: 'memberFailed', member: id, what: 'hint', why });
      });
    }
  }

  private leaderOf({ leader, term }: Extract<LeaderDecision, { kind: 'adopt' }>): Leader | undefined {
    const member = this.voter(leader);
    return member && Object.freeze({ id: leader, url: member.url, term });
  }

  /** Returns the voter with this id, or undefined if a later reply has shown that the member is no longer a voter. */
  private voter(id: string): MemberOptions | undefined {
    return votersIn(this.probes.known).find((member) => member.id === id);
  }
}
