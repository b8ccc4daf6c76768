import { memberOf, votersOf, type Configuration } from './configuration.js';
import type { Effects, RaftStatus, Role } from './effect.js';
import type { Entry, HardState, Snapshot, StoredState } from './entry.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';
import { invariant } from './invariant.js';
import { Durability } from './log/durability.js';
import { LogView } from './log/log-view.js';
import type { Message, ResponseMessage } from './message.js';
import { initialConfiguration, type RaftOptions } from './options.js';
import { Outbox } from './outbox.js';
import { Prng } from './prng.js';
import { majorityOf } from './quorum.js';
import type { Campaign } from './state/campaign.js';
import { ElectionClock } from './state/election-clock.js';
import type { IncomingSnapshot } from './state/incoming-snapshot.js';
import type { Leadership } from './state/leadership.js';
import { Membership } from './state/membership.js';
import { TakeoverPatience } from './state/takeover-patience.js';
import type { TraceEvent } from './trace.js';

const noEntries: readonly Entry[] = Object.freeze([]);

/**
 * The complete state of one replica. Its components are in `state/`. The rules that read and change it are in the other
 * folders, with one file per rule.
 */
export class RaftState {
  readonly id: ReplicaId;
  /** The id of this replica's persistent storage, which changes if its data is lost. See `StoredState.storeId`. */
  readonly storeId: number;
  readonly membership: Membership;
  /** The other voters in the current configuration. */
  voterPeers: readonly ReplicaId[] = [];
  /** The size of a majority of the voters in the current configuration. */
  majority = 1;
  /** True if the current configuration lists this replica as a voter, with its current `storeId`. */
  isVoter = false;
  /**
   * True if this replica may start an election. A voter that is being removed or demoted may still do so until the
   * change is committed, because it may be the only replica that has the membership entry (dissertation §4.2.2). Its
   * own vote does not count in that election.
   */
  mayCampaign = false;
  private isRecovering = false;
  private voters: readonly ReplicaId[] = [];
  private learners: readonly ReplicaId[] = [];
  readonly prng: Prng;
  readonly log: LogView;
  readonly durability: Durability;
  readonly election: ElectionClock;
  readonly takeoverPatience: TakeoverPatience;

  role: Role;
  leader: ReplicaId | undefined;
  commitIndex: LogIndex;
  /** The current campaign. It is set only while the role is `preCandidate` or `candidate`. */
  campaign: Campaign | undefined;
  /** The leader-only state. It is undefined while this replica is not the leader. */
  leadership: Leadership | undefined;
  incomingSnapshot: IncomingSnapshot | undefined;

  /** The time of the input that is being processed, on the caller's clock. It never decreases. */
  now: number;
  out = new Outbox();

  private hardState: HardState;
  /** The id of the last request sent, of any kind. Request ids increase. */
  lastRequestId = 0;
  private handedOutIndex: LogIndex;
  private announced: Announced;

  constructor(
    readonly options: RaftOptions,
    stored: StoredState,
    now: number,
  ) {
    this.id = options.id;
    this.storeId = stored.storeId ?? 0;
    this.prng = new Prng(options.seed);
    this.now = now;
    this.hardState = stored.hardState;
    this.log = new LogView(stored.snapshot, stored.entries);
    this.membership = new Membership(initialConfiguration(options), stored);
    invariant(
      this.log.lastTerm <= stored.hardState.term,
      () =>
        `a log with entries of term ${this.log.lastTerm} needs a stored term at least as high, got ${stored.hardState.term}`,
    );
    this.durability = new Durability(this.log.lastIndex);
    this.commitIndex = (stored.snapshot?.index ?? 0) as LogIndex;
    this.handedOutIndex = this.commitIndex;
    this.election = new ElectionClock(options, this.prng);
    this.takeoverPatience = new TakeoverPatience(options.priorityTakeoverStableMs);
    this.takeConfiguration();
    this.role = this.passiveRole;
    this.election.start(now);
    this.announced = announcedOf(this);
  }

  get term(): Term {
    return this.hardState.term;
  }

  get votedFor(): ReplicaId | undefined {
    return this.hardState.votedFor;
  }

  get configuration(): Configuration {
    return this.membership.current;
  }

  /** The role that this replica has when it is neither the leader nor a candidate or pre-candidate. */
  get passiveRole(): 'follower' | 'learner' {
    return this.isVoter ? 'follower' : 'learner';
  }

  /**
   * True if this replica has lost its data, so that the configuration lists a different `storeId` for it. The current
   * log store then lacks the votes and acknowledgements of the listed one.
   */
  get hasLostStore(): boolean {
    const own = memberOf(this.configuration, this.id);
    return own !== undefined && own.storeId !== this.storeId;
  }

  /** The index of the current configuration's entry, if that entry is not committed yet. */
  get pendingChange(): LogIndex | undefined {
    return this.membership.index > this.commitIndex ? this.membership.index : undefined;
  }

  priorityOf(id: ReplicaId): number {
    return memberOf(this.configuration, id)?.priority ?? 0;
  }

  /**
   * Returns whether the response comes from a voter, and has the `storeId` that the current configuration lists for
   * that voter. Another id means that the voter has lost its data.
   */
  isFromVoter(from: ReplicaId, response: ResponseMessage): boolean {
    const member = memberOf(this.configuration, from);
    return member?.kind === 'voter' && member.storeId === (response.storeId ?? 0);
  }

  beginStep(now: number): void {
    if (now > this.now) this.now = now;
    this.out = new Outbox();
  }

  finishStep(): Effects {
    const committed = this.takeCommitted();
    const status = this.takeChangedStatus();
    const sequence = this.out.needsPersist ? this.durability.issue(this.log.lastIndex, this.now) : 0;
    return this.out.toEffects({ sequence, committed, status });
  }

  /**
   * Sets the term and vote. Both must be durable before this replica sends any message that depends on them (Raft
   * figure 2).
   */
  setHardState(hardState: HardState): void {
    invariant(hardState.term >= this.term, () => `terms must not decrease: ${hardState.term} after ${this.term}`);
    invariant(
      hardState.term > this.term || this.votedFor === undefined || hardState.votedFor === this.votedFor,
      () =>
        `a replica must vote only once per term: the vote of term ${this.term} went to ${this.votedFor}, not ${hardState.votedFor}`,
    );
    this.hardState = hardState;
    this.out.hardState = hardState;
    this.durability.hardStateChanged();
  }

  appendEntries(entries: readonly Entry[]): void {
    this.log.append(entries);
    this.out.persistEntries(entries);
    if (this.membership.appended(entries)) this.configurationChanged();
  }

  truncateLog(from: LogIndex): void {
    invariant(
      from > this.commitIndex,
      () => `committed entries must not be removed: truncation at ${from}, commit index ${this.commitIndex}`,
    );
    this.log.truncateFrom(from);
    this.durability.truncatedFrom(from);
    this.out.truncateFrom = from;
    this.trace({ kind: 'logTruncated', from, term: this.term });
    if (this.membership.truncatedFrom(from)) this.configurationChanged();
  }

  commitThrough(index: LogIndex): void {
    invariant(
      index <= this.log.lastIndex,
      () => `only existing entries can be committed: ${index} is after ${this.log.lastIndex}`,
    );
    if (index <= this.commitIndex) return;
    const wasPending = this.pendingChange !== undefined;
    this.commitIndex = index;
    if (wasPending) this.takeConfiguration();
  }

  /** Records an installed snapshot. The driver restores the snapshot instead of applying the entries that it covers. */
  restored(snapshot: Snapshot, { keptSuffix }: { readonly keptSuffix: boolean }): void {
    this.commitIndex = snapshot.index;
    this.handedOutIndex = snapshot.index;
    this.membership.installed(snapshot, { keptSuffix });
    this.configurationChanged();
  }

  private configurationChanged(): void {
    this.takeConfiguration();
    this.leadership?.reconfigure(this.configuration, { now: this.now, nextIndex: this.log.lastIndex });
    if (this.leadership === undefined) this.role = this.passiveRole;
    if (this.mayCampaign) this.election.joinIn(this.now);
    this.trace({
      kind: 'configurationChanged',
      index: this.membership.index,
      members: this.configuration.members,
    });
  }

  private takeConfiguration(): void {
    const { id, configuration } = this;
    const voters = votersOf(configuration);
    const own = memberOf(configuration, id);
    this.isVoter = own?.kind === 'voter' && own.storeId === this.storeId;
    this.isRecovering = own !== undefined && (own.kind === 'returning' || own.storeId !== this.storeId);
    this.mayCampaign = this.membership.possibleAfter(this.commitIndex).some((possible) => {
      const member = memberOf(possible, id);
      return member?.kind === 'voter' && member.storeId === this.storeId;
    });
    this.voters = voters.map((voter) => voter.id);
    this.learners = configuration.members.filter((member) => member.kind !== 'voter').map((member) => member.id);
    this.voterPeers = this.voters.filter((voter) => voter !== id);
    this.majority = majorityOf(voters.length);
    const last = this.isVoter ? [] : [{ id, priority: 0 }];
    this.election.rank(this.mayCampaign ? [...voters, ...last] : []);
  }

  nextRequestId(): number {
    this.lastRequestId += 1;
    return this.lastRequestId;
  }

  /**
   * Sends a message once the current term and vote, and the disk write with the sequence number `after`, are durable. A
   * replica must not send a message that depends on state that it could lose in a restart.
   */
  send(to: ReplicaId, unsigned: Message, after = 0): void {
    const message = this.withStoreId(unsigned);
    const needed = Math.max(after, this.durability.hardStateSequence);
    if (this.durability.isDurable(needed)) this.out.send({ from: this.id, to, message });
    else this.out.sendAfter({ from: this.id, to, message, after: needed });
  }

  /**
   * Sends a message without waiting for the disk, so that a slow disk is not mistaken for a dead process. Use it only
   * for messages that a restart cannot invalidate: pre-vote messages, and heartbeat responses and log conflict reports
   * to the leader of the current term.
   *
   * It is safe to respond in a term that is not durable yet, as this example shows:
   *
   * 1. Leader A of term 7 was elected by a majority that has term 7 on disk.
   * 2. B responds to A's heartbeat, crashes, and restarts in term 6.
   * 3. C, the old leader of term 6, can now get B's confirmation and votes. However, every majority shares a member
   *    with the majority in step 1, and that member rejects term 6.
   */
  sendImmediately(to: ReplicaId, message: Message): void {
    this.out.send({ from: this.id, to, message: this.withStoreId(message) });
  }

  /** Adds `storeId`, which identifies this replica's storage, to a response. The default id, 0, is omitted. */
  private withStoreId(message: Message): Message {
    return this.storeId !== 0 && isResponse(message) ? { ...message, storeId: this.storeId } : message;
  }

  trace(event: TraceEvent): void {
    this.out.trace(event);
  }

  drop(from: ReplicaId, message: Message, why: string): void {
    this.trace({ kind: 'messageDropped', from, messageKind: message.kind, why });
  }

  status(): RaftStatus {
    return {
      id: this.id,
      role: this.role,
      term: this.term,
      leader: this.leader,
      votedFor: this.votedFor,
      firstLogIndex: this.log.firstIndex,
      lastLogIndex: this.log.lastIndex,
      lastLogTerm: this.log.lastTerm,
      commitIndex: this.commitIndex,
      committedInTerm: this.leadership?.committedInTerm ?? false,
      leaseUntil: this.leadership?.leaseUntil(this.now) ?? 0,
      transferringTo: this.leadership?.transfer?.target,
      members: this.configuration.members,
      voters: this.voters,
      learners: this.learners,
      pendingChange: this.pendingChange,
      recovering: this.isRecovering,
    };
  }

  private takeCommitted(): readonly Entry[] {
    if (this.commitIndex === this.handedOutIndex) return noEntries;
    const entries = this.log.slice(this.handedOutIndex + 1, this.commitIndex + 1);
    invariant(
      entries.length === this.commitIndex - this.handedOutIndex,
      'every committed entry must be delivered exactly once',
    );
    this.handedOutIndex = this.commitIndex;
    return entries;
  }

  private takeChangedStatus(): RaftStatus | undefined {
    const { announced } = this;
    const transferringTo = this.leadership?.transfer?.target;
    const committedInTerm = this.leadership?.committedInTerm ?? false;
    const same =
      announced.role === this.role &&
      announced.term === this.term &&
      announced.leader === this.leader &&
      announced.committedInTerm === committedInTerm &&
      announced.transferringTo === transferringTo &&
      announced.members === this.configuration.members &&
      announced.pendingChange === this.pendingChange;
    if (same) return undefined;
    this.announced = announcedOf(this);
    return this.status();
  }
}

/** The fields of the replica's status whose changes are reported to the code that runs the Raft core. */
type Announced = Pick<
  RaftStatus,
  'role' | 'term' | 'leader' | 'committedInTerm' | 'transferringTo' | 'members' | 'pendingChange'
>;

function announcedOf(raft: RaftState): Announced {
  return {
    role: raft.role,
    term: raft.term,
    leader: raft.leader,
    committedInTerm: raft.leadership?.committedInTerm ?? false,
    transferringTo: raft.leadership?.transfer?.target,
    members: raft.configuration.members,
    pendingChange: raft.pendingChange,
  };
}

function isResponse(message: Message): message is ResponseMessage {
  return message.kind.endsWith('Response');
}
