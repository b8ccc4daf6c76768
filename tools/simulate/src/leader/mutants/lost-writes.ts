import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/guarantees.md#jobs';

/** Mutants of the code that recovers after PostgreSQL or etcd has lost acknowledged writes. */
export const lostWrites = mutantsIn('libs/leader/src', { source, breaks: 'True Answers' }, [
  {
    name: 'attempts-end-with-replica',
    description: 'A process forgets its attempts when the server loses writes.',
    rule: 'A new replica takes over the attempts of the one that it replaces.',
    where: 'jobs/lost-writes.integration › later writes are lost',
    edits: [['jobs/job-runtime.ts', 'previous?.own ?? ', '']],
  },
  {
    name: 'lost-start-repeated',
    description: 'A run whose start was lost calls its method again.',
    rule: 'A new start of the same run becomes the record of the existing attempt.',
    where: 'jobs/lost-writes.integration › its start is lost',
    edits: [['jobs/ownership/own-attempts.ts', 'if (this.adopt(name, row)) return true;', '']],
  },
  {
    name: 'lost-outcome-forgotten',
    description: 'A run whose recorded success was lost is retried.',
    rule: 'A process remembers its latest outcomes, and reports them again.',
    where: 'jobs/lost-writes.integration › its outcome is lost',
    edits: [['jobs/ownership/own-attempts.ts', ' ?? this.closed.get(key)', '']],
  },
  {
    name: 'restore-looks-idle',
    description: 'A process that never leads keeps the state from before a restore.',
    rule: 'After half a lease of silence, a follower verifies its last slot.',
    where: 'jobs/lost-writes.integration › notices a restore',
    edits: [['engines/shared-log/tail-check.ts', 'silentMs > leaseMs / 2', 'false']],
  },
  {
    name: 'reused-report-slot-skipped',
    description: 'The leader skips reports that take the slots of lost ones.',
    rule: 'Each read of the reports verifies the last one that was read.',
    where: 'jobs/lost-writes.integration › reused slot',
    edits: [['jobs/reports/stored-reports.ts', 'slots[0]?.id !== lastRead.id', 'false']],
  },
  {
    name: 'request-in-applied-slot',
    description: 'A request takes the slot of a lost one, and is never applied.',
    rule: 'A request is stored after every slot that a leader has applied.',
    where: 'jobs/lost-writes.integration › not mistaken',
    edits: [['jobs/requests/request-log.ts', 'this.endAfterApplied(log, deadline)', 'endOf(log)']],
  },
]);
