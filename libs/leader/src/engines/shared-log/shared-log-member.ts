import type { LogIndex, RaftStatus, ReplicaId, Term } from '@quorumkit/raft';
import { type Proposal, type RejectedProposal, type Role, unreachable } from '@quorumkit/raft/internal';
import { anyMember, ClaimWatch } from './claim-watch.js';
import { Claimants } from './claimants.js';
import { HeldLease } from './held-lease.js';
import { LogMemory } from './log-memory.js';
import { type Claimant, type LogRecord, decodeRecord } from './log-record.js';
import { type AppendOutcome, type LogInput, type MemberEffects, noEffects } from './member-effects.js';
import type { SharedLogMemberOptions } from './member-options.js';
import { OutstandingWrite } from './outstanding-write.js';
import { ProposalQueue } from './proposal-queue.js';
import { TailCheck } from './tail-check.js';
import type { Presence, PresencePoll, Slot, SlotId, StoredSnapshot } from '../../log-store/shared-log.js';
import type { GroupInput, GroupProposal } from '../../group/runtime/group-driver.js';

const noop = { kind: 'noop', data: new Uint8Array() } as const;

/**
 * The protocol of one member of a group whose log is on a server. It is a pure state machine that uses no clock,
 * network or `Promise`.
 *
 * The leader appends one batch at a time, and appends an empty batch if it has written nothing for a third of the
 * lease. A follower reads the log. If the log has not grown for a lease plus a margin, the follower appends a claim
 * directly after the last slot that it saw, and becomes the leader.
 *
 * The log cannot have two leaders, because each write names its predecessor and the server checks it. The lease
 * additionally ensures that a deposed leader _knows_ that it no longer leads: the leader counts the lease from when it
 * first sent a write, whereas followers count from when they saw that write.
 */
export class SharedLogMember {
  private effects = noEffects();
  private role: Extract<Role, 'follower' | 'candidate' | 'leader'> = 'follower';
  private term = 0;
  private leader: Claimant | undefined;
  /**
   * Whether this member has seen the leader write, and the leader's lease has not expired since. `status()` reports
   * only such a leader, because in a copied database the last record names the leader of the original database, which
   * must never be called.
   */
  private isLeaderLive = false;
  private lastSlotAtOpen = 0;
  /** The process that wrote the log's last record, if it did so after this member opened the log. */
  lastAuthor: Claimant | undefined;
  /** The time since which this member has known that no process holds the lease. */
  vacantSince: number | undefined;
  readonly claimants: Claimants;
  readonly log = new LogMemory();
  private readonly watch: ClaimWatch;
  readonly lease: HeldLease;

  private open = false;
  private readFrom: number | undefined;
  private readRequestedAt = 0;
  private readAt = 0;
  private wokenAt = -Infinity;
  private readonly tailCheck = new TailCheck();

  private write: OutstandingWrite | undefined;
  private readonly queue: ProposalQueue;
  private reads: number[] = [];
  private release: { readonly to: string | undefined } | undefined;

  constructor(private readonly options: SharedLogMemberOptions) {
    this.claimants = new Claimants(options.self);
    this.queue = new ProposalQueue(options);
    this.watch = new ClaimWatch(options);
    this.lease = new HeldLease(options);
  }

  /** Returns the status in Raft's terms, so that higher layers do not need to know which engine is in use. */
  status(): RaftStatus {
    const { role, leader, release, log } = this;
    const { members } = this.claimants;
    return {
      id: this.options.self.id as ReplicaId,
      role,
      term: this.term as Term,
      leader: (this.isLeaderLive ? leader?.id : undefined) as ReplicaId | undefined,
      votedFor: undefined,
      ...log.extent,
      committedInTerm: role === 'leader',
      // Give up the lease as soon as the record that steps down (`release`) is sent. Other members may act on it before
      // this member gets the acknowledgement.
      leaseUntil: role === 'leader' && this.write?.record.kind !== 'release' ? this.lease.until : 0,
      transferringTo: release && ((release.to ?? anyMember) as ReplicaId),
      members,
      voters: members.map(({ id }) => id),
      learners: [],
      pendingChange: undefined,
      recovering: false,
    };
  }

  /**
   * The time since the last record from the leader was seen, in ms. On the leader, it is the time since its lease
   * expired, or 0.
   */
  leaderContactAgeMs(now: number): number {
    return this.role === 'leader' ? Math.max(0, now - this.lease.until) : now - this.watch.seenAt;
  }

  /** The leader's process. It is undefined while no leader is known, and on the leader itself. */
  get followed(): Claimant | undefined {
    return this.role === 'leader' ? undefined : this.leader;
  }

  /** The duration of the leader's lease in ms, which may differ from this member's own. */
  get leaderLeaseMs(): number {
    return this.watch.leaseMs;
  }

  get queuedBytes(): number {
    return this.queue.bytes;
  }

  /** The latest time at which `step` must be called, even if there is no input. */
  nextDeadline(): number {
    if (!this.open || this.effects.broken !== undefined) return Infinity;
    const { write } = this;
    if (this.role === 'leader')
      return Math.min(this.lease.until + 1, write === undefined ? this.lease.beatAt : write.nextDeadline);
    if (write !== undefined) return Math.min(this.lease.claimEndsAt, write.nextDeadline);
    return this.readFrom === undefined ? this.readAt : Infinity;
  }

  step(input: GroupInput | LogInput, now: number): MemberEffects {
    this.effects = noEffects();
    this.lease.adaptive.received(input, { now, dueAt: this.nextDeadline() });
    this.take(input, now);
    if (this.open && this.effects.broken === undefined) this.goOn(now);
    for (const call of this.effects.calls) this.lease.adaptive.sent(call, now);
    return this.effects;
  }

  private take(input: GroupInput | LogInput, now: number): void {
    switch (input.kind) {
      case 'tick':
        return;
      case 'opened':
        this.open = true;
        this.lastSlotAtOpen = input.lastSlot ?? 0;
        this.watch.started(now + (this.options.startWaitMs ?? 0));
        this.restore(input.snapshot);
        return this.sawNewSlots(now);
      case 'slotsRead':
        return this.slotsRead(input.slots, input.presence, now);
      case 'readFailed':
        this.readFrom = undefined;
        this.watch.readFailed();
        this.readAt = now + this.watch.pollMs / 2;
        return;
      case 'presenceChanged':
        return this.presenceChanged(input.presence, now);
      case 'snapshotLoaded':
        return this.snapshotLoaded(input.snapshot, now);
      case 'appendCompleted':
        return this.appendCompleted(input.id, input.outcome, now);
      case 'snapshotSaved':
      case 'snapshotNotSaved':
      case 'snapshotFound':
        return this.log.receiveSnapshotEvent(input);
      case 'woken':
        this.wokenAt = now;
        this.readAt = now;
        return;
      case 'setUnfit':
        this.watch.isUnfit = input.isUnfit;
        if (input.isUnfit && this.role === 'leader') this.release ??= { to: undefined };
        return;
      case 'reluctant':
        this.watch.isReluctant = input.isReluctant;
        this.readAt = now;
        return;
      case 'propose':
        return this.propose(input.proposals);
      case 'readIndex':
        if (this.role === 'leader') this.reads.push(input.id);
        else this.rejectReads([input.id]);
        return;
      case 'nominate':
      case 'forgetLeader':
        return this.nominated(input.kind, input.observedTerm, now);
      case 'peerGone':
        if (this.role === 'follower' && input.peer === this.leader?.id) this.watch.leaderEnded();
        this.readAt = now;
        return;
      case 'transferLeadership':
      case 'stepDown':
        if (this.role !== 'leader') return;
        this.release = { to: input.kind === 'stepDown' ? undefined : input.target };
        return this.changed();
      case 'changeMembership':
        this.effects.rejected.push({
          ...this.rejection(input.id),
          reason: 'impossible',
          why: 'This group has no member list: every process that connects to its log is a member. Start or stop a process instead.',
        });
        return;
      case 'snapshotTaken':
        this.effects.calls.push(...this.log.snapshotTaken(input.index, input.data));
        return;
      default:
        return unreachable(input);
    }
  }

  private goOn(now: number): void {
    if (this.role === 'leader' && now > this.lease.until)
      this.depose(`the log server acknowledged no write within the lease${this.lease.adaptive.describeWait(now)}`, now);
    if (this.role === 'leader') this.lead(now);
    else if (this.write !== undefined) this.retryWrite(this.write, now);
    else if (this.readFrom === undefined && now >= this.readAt) this.read(now);
  }

  // --- Following ---

  private read(now: number): void {
    this.readFrom = this.tailCheck.beginRead(this.log.tail, this.watch, now);
    this.readRequestedAt = now;
    const presence =
      this.tailCheck.reason === 'silence'
        ? undefined
        : this.watch.presenceToCheck(now, { isLeaderLive: this.isLeaderLive });
    this.effects.calls.push({ kind: 'read', from: this.readFrom, ...(presence !== undefined && { presence }) });
  }

  private slotsRead(read: readonly Slot[], presence: PresencePoll | undefined, now: number): void {
    const from = this.readFrom;
    this.readFrom = undefined;
    if (this.role === 'leader' || this.write !== undefined) return;
    const skippedPresence = this.tailCheck.reason === 'silence' && this.watch.watchesPresence;
    const replacement = this.tailCheck.endRead(this.log.tail, read, now);
    if (replacement !== undefined) return this.brokenAt(replacement);
    const unseen = read.filter(({ slot }) => slot > this.log.tail.slot);
    // If this read could not check the leader's session, the regular poll is still due.
    if (unseen.length === 0) return skippedPresence ? undefined : this.foundNothing(presence, now);
    if ((unseen[0] as Slot).slot !== this.log.tail.slot + 1) {
      // The next record that this member needs has been trimmed from the log, so load the snapshot that covers it.
      this.readFrom = from;
      this.effects.calls.push({ kind: 'loadSnapshot' });
      return;
    }
    const before = this.status();
    for (const slot of unseen) if (!this.follow(slot)) return;
    // The leader is busier, so a follower takes a snapshot after half as much log growth as the leader (factor 1
    // instead of 2).
    this.effects.crowded = this.log.isSnapshotDue(1);
    this.sawNewSlots(now);
    if (before.term !== this.term || before.leader !== this.status().leader) return this.changed();
    // A single heartbeat means that the leader is idle, so another read would find nothing.
    const isIdle = before.leader !== undefined && unseen.length === 1 && this.effects.committed.length === 0;
    if (isIdle && this.wokenAt <= this.readRequestedAt) this.readAt = now + this.watch.pollMs;
  }

  private foundNothing(presence: PresencePoll | undefined, now: number): void {
    this.watch.caughtUp();
    this.watch.sawPresence(presence, now);
    this.vacantSince = this.watch.isVacant(this.readRequestedAt) ? (this.vacantSince ?? now) : undefined;
    // Trust the leader only if it has written or has a session open on this database (`held`). The last record alone is
    // no proof, because in a copied database it names the leader of the original.
    const isLive = (this.isLeaderLive || presence === 'held') && !this.watch.hasLeaseExpired(this.readRequestedAt);
    if (isLive !== this.isLeaderLive) {
      this.isLeaderLive = isLive;
      this.changed();
    }
    if (this.watch.isOpen(this.readRequestedAt)) this.claim(now);
    else if (this.wokenAt >= this.readRequestedAt) this.readAt = now;
    else this.readAt = Math.min(now + this.watch.pollMs, this.watch.nextPollAfter(this.readRequestedAt, now));
  }

  private follow({ slot, id, record: bytes }: Slot): boolean {
    const record = decodeRecord(bytes);
    if (slot !== this.log.tail.slot + 1 || record.after !== this.log.tail.id || record.term < this.term) {
      this.brokenAt({ slot, id });
      return false;
    }
    this.effects.committed.push(...this.log.append(record, { slot, id }));
    this.term = record.term;
    this.vacantSince = undefined;
    this.claimants.register(record.by);
    const isOver = record.kind === 'release' || record.by.bootId === this.options.self.bootId;
    this.leader = isOver ? undefined : record.by;
    this.isLeaderLive = slot > this.lastSlotAtOpen;
    if (this.isLeaderLive) this.lastAuthor = record.by;
    this.watch.follow(record);
    return true;
  }

  private snapshotLoaded(snapshot: StoredSnapshot | undefined, now: number): void {
    this.readFrom = undefined;
    if (this.role === 'leader' || this.write !== undefined) return;
    if (snapshot === undefined || snapshot.mark.slot <= this.log.tail.slot + 1) {
      // No snapshot covers the trimmed records yet. A database that reads from a replica may show it a moment late, so
      // try again later.
      this.readAt = now + this.watch.pollMs;
      return;
    }
    const { index, slot, after } = snapshot.mark;
    if (index < this.log.lastIndex) return this.brokenAt({ slot: slot - 1, id: after });
    this.restore(snapshot);
    this.sawNewSlots(now);
  }

  private restore(snapshot: StoredSnapshot | undefined): void {
    if (snapshot === undefined) return;
    this.watch.skipped();
    const restored = this.log.restore(snapshot);
    if (restored === undefined) return;
    const { index, term } = restored;
    this.term = Math.max(this.term, term);
    this.effects.restore = restored;
    this.effects.trace.push({ kind: 'snapshotInstalled', index, term });
  }

  private sawNewSlots(now: number): void {
    this.readAt = now;
    this.watch.moved(now);
  }

  private nominated(kind: 'nominate' | 'forgetLeader', observedTerm: Term, now: number): void {
    const why = this.whyNotNominated(observedTerm, now);
    if (why !== undefined) this.effects.trace.push({ kind: 'nominationRefused', term: this.term as Term, why });
    else if (kind === 'nominate') {
      this.watch.requestClaim();
      this.readAt = now;
    }
  }

  private whyNotNominated(observedTerm: number, now: number): string | undefined {
    if (this.role === 'leader') return 'it is already the leader';
    if (observedTerm < this.term) return `term ${this.term} has already begun`;
    return this.watch.claimBlocker(now, { hasLeader: this.leader !== undefined });
  }

  // --- Leading ---

  private claim(now: number): void {
    const term = (this.term + 1) as Term;
    this.role = 'candidate';
    this.lease.adaptive.waited(now - this.readRequestedAt, now);
    if (this.watch.claimed(term))
      this.effects.trace.push({ kind: 'electionStarted', term, why: 'the log has no leader' });
    this.send({ kind: 'claim', ...this.headOf(term, now), entries: this.log.nextEntries(term, [noop]) }, now);
    this.changed();
  }

  private retryWrite(write: OutstandingWrite, now: number): void {
    if (this.role === 'candidate' && now >= this.lease.claimEndsAt) return this.sawNothingOfClaim(now);
    const call = write.again(now);
    if (call !== undefined) this.effects.calls.push(call);
  }

  private presenceChanged(presence: Presence | undefined, now: number): void {
    this.watch.ownPresence = presence;
    // Followers watch the leader's database session to detect a crash, so a leader announces a new one immediately.
    if (presence !== undefined) this.lease.renewImmediately();
    else if (this.role === 'leader') this.depose('its connection to the log server was closed', now);
    else if (this.role === 'candidate') this.sawNothingOfClaim(now);
  }

  private sawNothingOfClaim(now: number): void {
    this.write = undefined;
    this.role = 'follower';
    this.tailCheck.reason = 'failedClaim';
    this.readAt = now;
    this.changed();
  }

  private lead(now: number): void {
    if (this.write !== undefined) return this.retryWrite(this.write, now);
    const { release } = this;
    if (this.queue.isEmpty && release !== undefined) {
      const head = this.headOf(this.term as Term, now);
      return this.send({ kind: 'release', ...head, entries: [], to: release.to }, now);
    }
    if (this.queue.isEmpty && this.reads.length === 0 && now < this.lease.beatAt) return;
    const batch = this.queue.next();
    const head = this.headOf(this.term as Term, now);
    const entries = this.log.nextEntries(this.term as Term, batch);
    for (const [offset, { id }] of batch.entries())
      this.effects.accepted.push({ id, index: (head.first + offset) as LogIndex, term: this.term as Term });
    this.send({ kind: 'entries', ...head, entries }, now, batch);
  }

  private headOf(term: Term, now: number): Omit<LogRecord, 'kind' | 'entries' | 'to'> {
    const by = this.watch.claimant(this.lease.adaptive.leaseMs(now));
    return { term, by, after: this.log.tail.id, first: this.log.lastIndex + 1 };
  }

  private send(record: LogRecord, now: number, batch: readonly GroupProposal[] = []): void {
    this.write = new OutstandingWrite(this.log.tail.slot + 1, this.options.newSlotId(), record, batch, this.reads);
    this.reads = [];
    this.lease.sent(record.by, now);
    this.effects.calls.push(this.write.call);
  }

  private appendCompleted(id: SlotId, outcome: AppendOutcome, now: number): void {
    const { write } = this;
    // Ignore the result of an abandoned write. If it succeeded, it will be read from the log like any other write.
    if (write === undefined || write.id !== id) return;
    if (outcome === 'unknown') return write.unanswered(now);
    this.write = undefined;
    if (outcome === 'appended') return this.written(write, now);
    for (const proposal of write.proposals) this.effects.rejected.push(this.rejection(proposal.id));
    if (outcome === 'refused') return this.rejected(write, now);
    // The slot is still free, so this member still leads. The write has not renewed its lease.
    this.reads.unshift(...write.reads);
    this.lease.renewImmediately();
  }

  private written({ record, slot, id, reads }: OutstandingWrite, now: number): void {
    this.effects.committed.push(...this.log.append(record, { slot, id }));
    this.lease.acknowledged(now);
    for (const read of reads)
      this.effects.reads.push({ id: read, index: this.log.lastIndex as LogIndex, term: this.term as Term });
    this.watch.follow(record);
    if (record.kind === 'claim') this.begin(record);
    if (record.kind === 'release') this.resign(now);
    this.effects.crowded = this.log.isSnapshotDue(2);
  }

  private begin({ term, by }: LogRecord): void {
    this.role = 'leader';
    this.term = term;
    this.leader = by;
    this.isLeaderLive = true;
    this.lastAuthor = by;
    this.vacantSince = undefined;
    this.release = undefined;
    this.effects.trace.push({ kind: 'becameLeader', term: term as Term, votes: [by.id as ReplicaId] });
    this.changed();
  }

  private resign(now: number): void {
    this.watch.yielded(now);
    this.end('it gave up leadership', now);
  }

  private rejected({ reads, record }: OutstandingWrite, now: number): void {
    this.rejectReads(reads);
    if (record.kind !== 'claim') return this.end('another member has claimed the log', now);
    this.sawNothingOfClaim(now);
  }

  private depose(why: string, now: number): void {
    // The write in flight may be in the log, so its proposals are not rejected. Their callers get an indeterminate
    // outcome.
    if (this.write !== undefined) this.rejectReads(this.write.reads);
    this.write = undefined;
    this.end(why, now);
  }

  private end(why: string, now: number): void {
    this.role = 'follower';
    this.leader = undefined;
    this.release = undefined;
    this.lease.until = 0;
    for (const { id } of this.queue.clear()) this.effects.rejected.push(this.rejection(id));
    this.rejectReads(this.reads);
    this.reads = [];
    this.sawNewSlots(now);
    this.effects.trace.push({ kind: 'becameFollower', term: this.term as Term, leader: undefined, why });
    this.changed();
  }

  private propose(proposals: readonly Proposal[]): void {
    for (const proposal of proposals) {
      if (this.role !== 'leader' || this.release !== undefined) this.effects.rejected.push(this.rejection(proposal.id));
      else if (!this.queue.offer(proposal))
        this.effects.rejected.push({ ...this.rejection(proposal.id), reason: 'backpressure' });
    }
  }

  private rejection(id: number): RejectedProposal {
    return { id, reason: 'notLeader', leader: this.status().leader, term: this.term as Term };
  }

  private rejectReads(ids: readonly number[]): void {
    for (const id of ids) this.effects.reads.push({ id, index: undefined, term: this.term as Term });
  }

  private changed(): void {
    this.effects.status = this.status();
  }

  private brokenAt({ slot, id }: { readonly slot: number; readonly id: SlotId }): void {
    this.effects.broken = this.log.describeLoss({ slot, id });
  }
}
