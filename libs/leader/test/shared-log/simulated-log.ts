import type { LogCall, LogInput } from '../../src/engines/shared-log/member-effects.js';
import { genesis, type Presence, type Slot, type StoredSnapshot } from '../../src/log-store/shared-log.js';

/** Faults that a real server must never have. Tests enable them to prove that the simulation's checks detect them. */
export interface ServerFlaws {
  /** After a database restart, a leader's lost session is reported as `ended`, although the leader may be alive. */
  readonly hidesRestarts?: boolean;
  /** A write overwrites the entry that another member has stored at the same log position. */
  readonly overwrites?: boolean;
  /** Readers see log entries that have not been replicated to the database's standby yet. */
  readonly showsUndurable?: boolean;
}

/**
 * Simulates the server of a shared log, with a synchronous standby. Each call takes effect at a single instant of
 * virtual time.
 */
export class SimulatedLog {
  private slots: Slot[] = [{ ...genesis, record: new Uint8Array() }];
  private snapshot: StoredSnapshot | undefined;
  /** The last log position that the standby has while it is disconnected, and otherwise `Infinity`. */
  private keptSlot = Infinity;
  private readonly presences = new Map<Presence, 'held' | 'ended' | 'unknown'>();

  constructor(private readonly flaws: ServerFlaws = {}) {}

  get length(): number {
    return this.slots.length;
  }

  /** Simulates a restart of the database, which drops the sessions that show which members are alive. */
  restart(): void {
    for (const presence of this.presences.keys())
      this.presences.set(presence, this.flaws.hidesRestarts === true ? 'ended' : 'unknown');
  }

  openPresence(): Presence {
    const presence = `presence-${this.presences.size}`;
    this.presences.set(presence, 'held');
    return presence;
  }

  endPresence(presence: Presence | undefined): void {
    if (presence !== undefined && this.presences.get(presence) === 'held') this.presences.set(presence, 'ended');
  }

  /** Disconnects the standby. No write is acknowledged until it is back. */
  loseStandby(): void {
    this.keptSlot = Math.min(this.keptSlot, (this.slots.at(-1) as Slot).slot);
  }

  /** Reconnects the database standby. It catches up or, with `takesOver`, is promoted with only the entries it has. */
  regainStandby(takesOver: boolean): void {
    if (takesOver) this.slots = this.slots.filter(({ slot }) => slot <= this.keptSlot);
    this.keptSlot = Infinity;
  }

  respond(call: LogCall): LogInput {
    switch (call.kind) {
      case 'append': {
        const outcome = this.append(call);
        return { kind: 'appendCompleted', id: call.id, outcome: this.keptSlot === Infinity ? outcome : 'unknown' };
      }
      case 'read': {
        const end = this.flaws.showsUndurable === true ? Infinity : this.keptSlot;
        const slots = this.slots.filter(({ slot }) => slot >= call.from && slot <= end).slice(0, 8);
        const presence =
          slots.length > 0 || call.presence === undefined ? undefined : this.presences.get(call.presence);
        return { kind: 'slotsRead', slots, ...(presence !== undefined && { presence }) };
      }
      case 'loadSnapshot':
        return { kind: 'snapshotLoaded', snapshot: this.snapshot };
      case 'saveSnapshot': {
        const { mark, state } = call;
        if (this.snapshot === undefined || this.snapshot.mark.slot < mark.slot) this.snapshot = { mark, state };
        const last = Math.min((this.slots.at(-1) as Slot).slot, this.keptSlot);
        this.slots = this.slots.filter(({ slot }) => slot >= Math.min(mark.slot, last));
        return { kind: 'snapshotSaved', mark, bytes: state.length };
      }
    }
  }

  private append({
    slot,
    after,
    id,
    record,
  }: Extract<LogCall, { kind: 'append' }>): 'appended' | 'refused' | 'unknown' {
    // The log has been trimmed past this position, so it is unknown whether an earlier try of this append succeeded.
    if (slot < (this.slots[0] as Slot).slot) return 'unknown';
    const at = (place: number): Slot | undefined => this.slots.find((each) => each.slot === place);
    if (at(slot)?.id === id) return 'appended';
    if (this.flaws.overwrites === true && at(slot) !== undefined) {
      this.slots = this.slots.map((each) => (each.slot === slot ? { slot, id, record } : each));
      return 'appended';
    }
    if (at(slot) !== undefined || at(slot - 1)?.id !== after) return 'refused';
    this.slots.push({ slot, id, record });
    return 'appended';
  }
}
