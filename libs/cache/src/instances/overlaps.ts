import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { ChangeReports, Failure } from './change-reports.js';
import { holdOffMsMax, type ChangeNews, type OpenChange } from './messages.js';
import type { StandingNotes } from './standing-notes.js';

/** Of a hold-off, for clocks that do not run at quite the same rate. */
const usableShare = 0.95;

/** A call to the leader that travels while its change is written. */
export interface Overlap {
  readonly keys: readonly CacheKey[];
  /** No instance ends its hold-off sooner. `-Infinity`: there is none. */
  readonly endsAt: number;
  readonly isConfirmed: Promise<boolean>;
}

/**
 * Lets a change write while its note travels. A very quick one sends its invalidation along: the other instances drop
 * the keys and hold them off, and if the commit falls within that time, there is nothing to tell afterwards.
 */
export class Overlaps {
  /** Ids of notes that the leader may forget, until a heartbeat has brought them there. */
  private readonly ended = new Set<string>();

  /** @param clock A clock that is never slow. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly reports: ChangeReports,
    private readonly standing: StandingNotes,
  ) {}

  /** Undefined: nothing was sent, and the change has to wait for its note. */
  begin({ id, keys }: OpenChange): Overlap | undefined {
    const expectedMs = this.standing.expectedMs(keys);
    if (expectedMs === undefined || !this.reports.reachesLeader) return undefined;
    const holdOffMs = 2 * expectedMs <= holdOffMsMax ? 2 * expectedMs : undefined;
    const endsAt = holdOffMs === undefined ? -Infinity : this.clock.now() + holdOffMs * usableShare;
    return { keys, endsAt, isConfirmed: this.sendAhead({ id, keys }, holdOffMs) };
  }

  /** Takes the place of `tell` right after the write, with the keys that the change has by then. */
  async end(overlap: Overlap, keys: readonly CacheKey[], ended: readonly string[]): Promise<Failure> {
    const isCovered = this.clock.now() <= overlap.endsAt && keys === overlap.keys;
    if (isCovered && (await overlap.isConfirmed)) {
      for (const id of ended) this.ended.add(id);
      return undefined;
    }
    // The change stays open, and so in the heartbeats, for as long as its note may still get lost.
    const [failure] = await Promise.all([this.reports.tell(keys, ended), overlap.isConfirmed]);
    return failure;
  }

  /** For the next heartbeat. */
  news(open: readonly OpenChange[]): ChangeNews {
    for (const id of this.standing.takeIdle()) this.ended.add(id);
    return { open: [...open, ...this.standing.open], ended: [...this.ended] };
  }

  heard({ open, ended = [] }: ChangeNews, sentAt: number): void {
    this.standing.heard(open, sentAt);
    for (const id of ended) this.ended.delete(id);
  }

  private async sendAhead(change: OpenChange, ms: number | undefined): Promise<boolean> {
    if (await this.reports.sendAhead(change, ms)) return true;
    // The leader may have no other note than the standing one, and a write that threw may still commit.
    this.standing.abandon();
    this.ended.clear();
    return false;
  }
}
