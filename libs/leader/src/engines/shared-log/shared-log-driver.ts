import type { Entry, RaftStatus } from '@quorumkit/raft';
import type { PeerProgress } from '@quorumkit/raft/internal';
import type { Clock } from '../../primitives/clock.js';
import type { DriverListener, GroupDriver, GroupInput, SharedSnapshots } from '../../group/runtime/group-driver.js';
import { SerialDriver } from '../../group/runtime/serial-driver.js';
import type { LeaderContact } from './leader-contact.js';
import { LostWritesError } from './lost-writes-error.js';
import type { LogCall, LogInput } from './member-effects.js';
import { OwnPresence } from './own-presence.js';
import type { ServerHealth } from './server-health.js';
import type { SharedLogMemberOptions } from './member-options.js';
import { SharedLogMember } from './shared-log-member.js';
import { SlowCommitAdvice } from './slow-commit-advice.js';
import type { SharedLog, StoredSnapshot } from '../../log-store/shared-log.js';

/** Engines also limit a read's bytes. The count is high, so that a slow server returns many heartbeats in few calls. */
const slotsPerRead = 512;

export interface SharedLogDriverPorts {
  readonly clock: Clock;
  readonly log: SharedLog;
  /** Tracks the health of the database from the outcome of each read and append. */
  readonly health: ServerHealth;
  /** Logs a warning about the server. */
  readonly advise?: (message: string) => void;
  /** Detects that the leader's process has ended before its lease expires. */
  readonly contact?: Pick<LeaderContact, 'follow'>;
  /**
   * Whether this member keeps a database session open to show that it is alive. See `SharedLogEngine.holdsPresence`.
   */
  readonly holdsPresence?: boolean | undefined;
}

/** A reason why this member should not lead. Each reason is set and cleared independently. */
type Blocker = 'quiesced' | 'unfit' | 'full' | 'outnumbered';

/**
 * Runs a `SharedLogMember` against its log. It feeds inputs to the member, performs the resulting effects, and submits
 * the result of each call to the log as a new input.
 */
export class SharedLogDriver extends SerialDriver<GroupInput | LogInput> implements GroupDriver, SharedSnapshots {
  /** For reading only. Inputs go through `submit`. */
  readonly member: SharedLogMember;
  /** A group without a member list cannot know whether it has other members. */
  readonly isSole = false;
  private readonly presence: OwnPresence | undefined;
  private readonly advice: SlowCommitAdvice | undefined;
  private readonly blockers = new Set<Blocker>();
  private stopFollowing: (() => void) | undefined;
  private saving = false;
  /** The slot number (not the entry index) of the latest snapshot that this member knows about. */
  private newestSlot = 0;

  /** @param snapshot - The snapshot that the log had when it was opened. */
  constructor(
    options: SharedLogMemberOptions,
    private snapshot: StoredSnapshot | undefined,
    private readonly ports: SharedLogDriverPorts,
    listener: DriverListener,
  ) {
    super(ports.clock, listener);
    this.member = new SharedLogMember(options);
    this.advice = ports.advise && new SlowCommitAdvice(this.member.lease.adaptive, options.leaseMs, ports.advise);
    if (ports.holdsPresence === true)
      this.presence = new OwnPresence(ports.log, (presence) => this.submit({ kind: 'presenceChanged', presence }));
  }

  status(): RaftStatus {
    return this.member.status();
  }

  entriesOf(from: number, to: number): readonly Entry[] {
    return this.member.log.entriesOf(from, to);
  }

  progress(): readonly PeerProgress[] {
    return [];
  }

  leaderContactAgeMs(): number {
    return this.member.leaderContactAgeMs(this.ports.clock.now());
  }

  get leaderLeaseMs(): number {
    return this.member.leaderLeaseMs;
  }

  get unwrittenBytes(): number {
    return this.member.queuedBytes;
  }

  get snapshots(): SharedSnapshots {
    return this;
  }

  get isSaving(): boolean {
    return this.saving;
  }

  async useNewest(applied: number): Promise<number | undefined> {
    const mark = await this.ports.log.newestSnapshot?.();
    if (mark === undefined || mark.slot <= this.newestSlot) return undefined;
    this.newestSlot = mark.slot;
    this.submit({ kind: 'snapshotFound', mark, through: Math.min(mark.index, applied) });
    return mark.index;
  }

  /** @param lastSlot - The last position in the log at the time when the log was opened. */
  start(lastSlot = 0): void {
    this.stopFollowing = this.ports.log.follow(() => this.submit({ kind: 'woken' }));
    const { snapshot } = this;
    this.newestSlot = snapshot?.mark.slot ?? 0;
    // Release the snapshot, which may be as large as the state and is not needed again.
    this.snapshot = undefined;
    this.presence?.renew('read', this.ports.clock.now());
    this.submit({ kind: 'opened', snapshot, lastSlot });
  }

  quiesce(): void {
    this.objectTo('quiesced', true);
  }

  setUnfit(isUnfit: boolean): void {
    this.objectTo('unfit', isUnfit);
  }

  setOutnumbered(isOutnumbered: boolean): void {
    this.objectTo('outnumbered', isOutnumbered);
  }

  setReluctant(isReluctant: boolean): void {
    this.submit({ kind: 'reluctant', isReluctant });
  }

  holdAppends(held: boolean): void {
    this.objectTo('full', held);
  }

  override stop(): void {
    super.stop();
    this.stopFollowing?.();
  }

  private objectTo(reason: Blocker, holds: boolean): void {
    if (holds === this.blockers.has(reason)) return;
    if (holds) this.blockers.add(reason);
    else this.blockers.delete(reason);
    this.submit({ kind: 'setUnfit', isUnfit: this.blockers.size > 0 });
  }

  protected process(input: GroupInput | LogInput, now: number): void {
    const effects = this.member.step(input, now);
    const { listener } = this;
    for (const call of effects.calls) this.call(call);
    this.notify(effects);
    if (input.kind === 'appendCompleted') this.advice?.update(now);
    if (effects.status !== undefined) {
      this.ports.contact?.follow(this.member.followed);
      listener.status(effects.status);
    }
    if (effects.crowded) listener.crowded?.();
    if (effects.broken !== undefined) this.fail(new LostWritesError(effects.broken));
  }

  private call(call: LogCall): void {
    if (call.kind === 'saveSnapshot') return void this.save(call);
    const { clock, health } = this.ports;
    const kind = call.kind === 'append' ? 'write' : 'read';
    // A later read may return this member's own earlier write, which does not show that the server accepts writes again.
    if (call.kind === 'append') health.saw(call.slot - 1, clock.now());
    this.response(call).then(
      (response) => {
        if (this.stopped) return;
        health.responded(kind, undefined, clock.now());
        if (response.kind === 'slotsRead') health.saw(response.slots.at(-1)?.slot ?? 0, clock.now());
        this.presence?.renew(kind, clock.now());
        this.submit(response);
      },
      (error: unknown) => {
        if (this.stopped) return;
        health.responded(kind, error instanceof Error ? error.message : String(error), clock.now());
        if (call.kind === 'append') this.submit({ kind: 'appendCompleted', id: call.id, outcome: 'unknown' });
        else this.submit({ kind: 'readFailed' });
      },
    );
  }

  private async response(call: Exclude<LogCall, { readonly kind: 'saveSnapshot' }>): Promise<LogInput> {
    const { log } = this.ports;
    switch (call.kind) {
      case 'append': {
        const { slot, after, id, record, options } = call;
        const appending = options && log.appendWith?.(options, slot, after, id, record);
        const outcome = await (appending ?? log.append(slot, after, id, record));
        if (outcome === 'gone') options?.onGone?.();
        return { kind: 'appendCompleted', id, outcome };
      }
      case 'read': {
        const presence = call.presence === undefined ? undefined : await log.pollPresence?.(call.presence, call.from);
        if (presence !== undefined && presence !== 'slots') return { kind: 'slotsRead', slots: [], presence };
        return { kind: 'slotsRead', slots: await log.read(call.from, slotsPerRead) };
      }
      case 'loadSnapshot': {
        const snapshot = await log.loadSnapshot();
        this.newestSlot = snapshot?.mark.slot ?? this.newestSlot;
        return { kind: 'snapshotLoaded', snapshot };
      }
    }
  }

  /**
   * Uploads a snapshot and trims the log in the background, however long that takes. A failed upload is not retried,
   * because the next snapshot supersedes it.
   */
  private async save({ mark, state }: Extract<LogCall, { readonly kind: 'saveSnapshot' }>): Promise<void> {
    const { log } = this.ports;
    const bytes = state.length;
    this.saving = true;
    try {
      await log.saveSnapshot(mark, state);
      this.newestSlot = mark.slot;
      this.submit({ kind: 'snapshotSaved', mark, bytes });
      await log.trim(mark.slot);
    } catch (error) {
      this.submit({ kind: 'snapshotNotSaved', bytes });
      if (!this.stopped) this.listener.problem?.('the log on the server could not be compacted with a snapshot', error);
    } finally {
      this.saving = false;
    }
  }

  protected nextTickAt(): number {
    return this.member.nextDeadline();
  }

  protected onTimer(): void {
    this.submit({ kind: 'tick' });
  }
}
