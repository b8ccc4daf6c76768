import type { ExtensionState } from '../group/replicated-log/applied-state.js';
import { JobLedger, type JobsSnapshot } from './core/job-ledger.js';
import { jobsEntryIn } from './jobs-entry.js';

/** Makes a ledger part of a group's replicated state. Snapshots store it in their field `jobs`. */
export function replicatedJobs(ledger: JobLedger = new JobLedger()): ExtensionState {
  return {
    apply: (entry) => ledger.apply(entry.term, jobsEntryIn(entry)),
    snapshot: () => {
      const jobs = ledger.snapshot();
      return jobs === undefined ? {} : { jobs };
    },
    restore: ({ jobs }: { readonly jobs?: JobsSnapshot }) => ledger.restore(jobs),
  };
}
