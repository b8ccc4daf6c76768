import type { Entry, LogIndex, RaftStatus, ReplicaId, Term } from '@quorumkit/raft';
import type { Member } from '@quorumkit/raft/internal';
import type { MemberStatus } from '../../wire/calls/member-status.js';
import type { Clock, Timer } from '../../primitives/clock.js';
import type { DriverListener, GroupDriver, GroupInput } from '../runtime/group-driver.js';
import type { LogResponse } from './log-response.js';

/** How often to poll a member for log entries, in ms: while a caller waits for an entry, and otherwise. */
const pollMs = { awaited: 10, idle: 250 };
/** How many recent log entries stay in memory for subscribers of the `committed$` observable. */
const retainedEntriesMax = 4096;

export interface ObserverDriverPorts {
  readonly clock: Clock;
  /** Fetches the entries that a member has applied after this index. Rejects within seconds if no member responds. */
  readonly read: (after: number) => Promise<LogResponse>;
  /** Called with the error when the members stop responding, and with undefined when one responds again. */
  readonly answers: (problem: unknown) => void;
}

/** Runs an observer: a process outside the group that polls a member for applied log entries and never votes. */
export class ObserverDriver implements GroupDriver {
  readonly isSole = false;
  readonly unwrittenBytes = 0;
  private entries: readonly Entry[] = [];
  private lastIndex = 0;
  private lastTerm = 0;
  private contactAt: number;
  private members: readonly Member[] = [];
  private isReading = false;
  private isSilent = false;
  private timer: Timer | undefined;
  private stopped = false;
  private seen: MemberStatus;

  constructor(
    private readonly id: string,
    private readonly first: LogResponse,
    private readonly ports: ObserverDriverPorts,
    private readonly listener: DriverListener,
  ) {
    this.contactAt = ports.clock.now();
    this.seen = first.status;
    this.members = membersIn(first.status) ?? [];
  }

  status(): RaftStatus {
    const { term, leader, commitIndex = 0 } = this.seen;
    return {
      id: this.id as ReplicaId,
      role: 'learner',
      term: term as Term,
      leader: this.isSilent ? undefined : (leader as ReplicaId | undefined),
      votedFor: undefined,
      firstLogIndex: (this.lastIndex - this.entries.length + 1) as LogIndex,
      lastLogIndex: this.lastIndex as LogIndex,
      lastLogTerm: this.lastTerm as Term,
      commitIndex: commitIndex as LogIndex,
      committedInTerm: false,
      leaseUntil: 0,
      transferringTo: undefined,
      members: this.members,
      voters: this.members.filter(({ kind }) => kind === 'voter').map(({ id }) => id),
      learners: this.members.filter(({ kind }) => kind !== 'voter').map(({ id }) => id),
      pendingChange: undefined,
      recovering: false,
    };
  }

  entriesOf(from: number, to: number): readonly Entry[] {
    const first = this.lastIndex - this.entries.length + 1;
    return this.entries.slice(Math.max(0, from - first), Math.max(0, to - first));
  }

  progress(): readonly [] {
    return [];
  }

  leaderContactAgeMs(): number {
    return this.ports.clock.now() - this.contactAt + this.seen.leaderContactAgeMs;
  }

  start(): void {
    this.take(this.first);
    this.readLater();
  }

  submit(input: GroupInput): void {
    const { term, leader } = this.status();
    // An observer never leads, so reject the inputs that need a leader. This is only a fallback, because such calls
    // normally do not get as far as this driver.
    if (input.kind === 'propose')
      this.listener.rejected(input.proposals.map(({ id }) => ({ id, reason: 'notLeader', leader, term })));
    if (input.kind === 'readIndex') this.listener.reads([{ id: input.id, index: undefined, term }]);
    if (input.kind === 'nominate' || input.kind === 'forgetLeader')
      this.listener.trace({ kind: 'nominationRefused', term, why: 'this process only observes the group' });
  }

  /** Reschedules the next poll of the log, because polls are more frequent while a caller waits for an entry. */
  deadlineChanged(): void {
    if (!this.isReading) this.readLater();
  }

  quiesce(): void {}

  holdAppends(): void {}

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private readLater(hasMore = false): void {
    const { clock } = this.ports;
    const isAwaited = this.listener.nextDeadline() !== Infinity;
    this.timer?.cancel();
    if (this.stopped) return;
    const pauseMs = hasMore ? 0 : isAwaited ? pollMs.awaited : pollMs.idle;
    this.timer = clock.setTimer(clock.now() + pauseMs, () => void this.read());
  }

  private async read(): Promise<void> {
    this.isReading = true;
    const before = this.lastIndex;
    try {
      const response = await this.ports.read(this.lastIndex);
      if (this.stopped) return;
      this.noteContact(undefined);
      this.take(response);
    } catch (error) {
      if (this.stopped) return;
      this.noteContact(error);
    }
    this.isReading = false;
    this.listener.settled();
    this.readLater(this.lastIndex > before);
  }

  private noteContact(problem: unknown): void {
    const isSilent = problem !== undefined;
    if (isSilent === this.isSilent) return;
    this.isSilent = isSilent;
    this.ports.answers(problem);
    this.listener.status(this.status());
  }

  private take({ status, snapshot, entries }: LogResponse): void {
    const isNews = status.term !== this.seen.term || status.leader !== this.seen.leader;
    this.contactAt = this.ports.clock.now();
    this.seen = status;
    const members = membersIn(status);
    const hasChanged = members !== undefined && JSON.stringify(members) !== JSON.stringify(this.members);
    if (hasChanged) this.members = members;
    if (snapshot !== undefined && snapshot.index > this.lastIndex) {
      this.entries = [];
      this.lastIndex = snapshot.index;
      this.lastTerm = snapshot.term;
      this.listener.restore(snapshot);
    }
    const unseen = entries.filter(({ index }) => index > this.lastIndex);
    const last = unseen.at(-1);
    if (last !== undefined) {
      this.entries = [...this.entries, ...unseen].slice(-retainedEntriesMax);
      this.lastIndex = last.index;
      this.lastTerm = last.term;
      this.listener.committed(unseen);
    }
    if (isNews || hasChanged) this.listener.status(this.status());
  }
}

/** Returns the member list from a status response, or undefined if the responder does not know it for certain. */
function membersIn({ configuration }: MemberStatus): readonly Member[] | undefined {
  return configuration?.members.map(({ id, kind, priority, url }) => ({
    id: id as ReplicaId,
    kind,
    priority,
    storeId: 0,
    context: url,
  }));
}
