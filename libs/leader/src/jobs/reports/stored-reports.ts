import { randomUUID } from 'node:crypto';
import { appendAtEnd, endOf } from '../../log-store/log-end.js';
import { type Slot, type SlotPosition, genesis } from '../../log-store/shared-log.js';
import { type MemberReport, type ReportChannel, parseMemberReport } from './report-channel.js';
import { SideLog, type SideLogPlace } from '../side-log.js';

const retainedSlots = 1000;
const trimEverySlots = 100;
const slotsPerRead = 64;
const conflictsMax = 10;

/**
 * Passes job reports and offers to take over to the leader through a second log in PostgreSQL or etcd, to which every
 * instance may append. Direct calls would not work: instances may have no HTTP listener or a wrong address, and the
 * last one to stop has no leader to call.
 */
export class StoredReports implements ReportChannel {
  readonly isDurable = true;
  private readonly log: SideLog;
  private nextSync: Promise<void> | undefined;
  private lastRead: SlotPosition = genesis;
  private lastSent: SlotPosition | undefined;
  private isReceiving = false;

  constructor(
    place: SideLogPlace,
    private readonly received: (report: MemberReport) => void,
  ) {
    this.log = new SideLog(place, 'reports');
  }

  send(report: MemberReport): Promise<'earlierLost' | void> {
    return this.log.use(async (log) => {
      const record = Buffer.from(JSON.stringify(report));
      for (let conflicts = 0; conflicts < conflictsMax; conflicts++) {
        const end = await endOf(log);
        const { lastSent = end } = this;
        const isIntact = lastSent.id === end.id || (await log.read(lastSent.slot, 1))[0]?.id === lastSent.id;
        const id = randomUUID();
        const slot = await appendAtEnd(log, end, id, record);
        if (slot === 'refused') continue;
        if (slot > retainedSlots && slot % trimEverySlots === 0) await log.trim(slot - retainedSlots);
        this.lastSent = { slot, id };
        this.log.grew();
        return isIntact ? undefined : 'earlierLost';
      }
      throw new Error(`Appending a report conflicted with other instances ${conflictsMax} times in a row.`);
    });
  }

  setReceiving(isReceiving: boolean): void {
    if (isReceiving === this.isReceiving) return;
    this.isReceiving = isReceiving;
    this.log.watch(isReceiving ? () => this.poll() : undefined);
    if (isReceiving) this.poll();
  }

  sync(): Promise<void> {
    this.nextSync ??= this.log.use(
      async (log) => {
        for (;;) {
          const { lastRead } = this;
          // The last report is read again, because the server may have lost it and reused its slot.
          const slots = await log.read(lastRead.slot, slotsPerRead);
          const unread = slots.filter(({ slot }) => slot > lastRead.slot);
          if (lastRead !== genesis && slots[0]?.id !== lastRead.id) this.lastRead = genesis;
          else if (unread.length === 0) return;
          else for (const slot of unread) this.take(slot);
        }
      },
      () => (this.nextSync = undefined),
    );
    return this.nextSync;
  }

  close(): Promise<void> {
    return this.log.close();
  }

  private take({ slot, id, record }: Slot): void {
    this.lastRead = { slot, id };
    const report = parseMemberReport(JSON.parse(Buffer.from(record).toString()));
    if (report !== undefined) this.received(report);
  }

  private poll(): void {
    // The next poll retries a failed read. An outage of the database is already reported by the group's main log.
    void Promise.allSettled([this.sync()]);
  }
}
