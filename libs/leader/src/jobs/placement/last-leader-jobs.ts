import { decodeRecord } from '../../engines/shared-log/log-record.js';
import { type SharedLog, type StoredSnapshot, genesis } from '../../log-store/shared-log.js';
import { JobLedger } from '../core/job-ledger.js';
import { replicatedJobs } from '../replicated-jobs.js';

const slotsPerRead = 512;

/** Reads the jobs of a group's last leader from its log. Resolves to undefined if no leader has published any yet. */
export async function lastLeaderJobs(
  log: SharedLog,
  snapshot: StoredSnapshot | undefined,
): Promise<readonly string[] | undefined> {
  const ledger = new JobLedger();
  const state = replicatedJobs(ledger);
  if (snapshot !== undefined) state.restore(JSON.parse(new TextDecoder().decode(snapshot.state)) as object);
  let jobs = snapshot && (ledger.coverage?.has ?? []);
  for (let next = snapshot?.mark.slot ?? genesis.slot + 1; ;) {
    const slots = await log.read(next, slotsPerRead);
    if (slots.length === 0) return jobs;
    for (const { slot, record } of slots) {
      if (slot !== next++) throw new Error('a newer snapshot has replaced the log while it was read');
      for (const entry of decodeRecord(record).entries)
        if (entry.kind !== 'command' && entry.index > (snapshot?.mark.index ?? 0)) state.apply(entry);
      jobs = ledger.coverage?.has ?? (jobs && []);
    }
  }
}
