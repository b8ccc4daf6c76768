import { mutantsIn } from '../mutants/mutant.js';

const shared = { source: 'docs/internals/protocols.md#how-job-requests-reach-the-leader', breaks: 'Stored Requests' };
const feed = 'requests/request-feed.js';

export const requestMutants = mutantsIn('libs/leader/dist/jobs', shared, [
  {
    name: 'requests-applied-again',
    description: 'A new leader reads the request log from its beginning.',
    rule: 'The entry that applies stored requests also records their position.',
    edits: [[feed, 'this.ports.ledger.lastAppliedSlot(last.log) + 1', '1']],
  },
  {
    name: 'position-not-in-snapshot',
    description: 'A snapshot lacks the position in the request log.',
    rule: 'A member that starts from a snapshot knows which requests have been applied.',
    edits: [['core/job-ledger.js', '[...this.keys, ...position]', '[...this.keys]']],
  },
  {
    name: 'start-before-backlog',
    description: 'A new leader starts a run that a stored request has moved or removed.',
    rule: 'No run starts before the requests from earlier terms are applied.',
    edits: [['scheduling/job-scheduler.js', 'this.hasBacklog ? notServing(declared) : declared', 'declared']],
  },
  {
    name: 'handler-and-schedule-together',
    description:
      'A request for a schedule is decided in the same entry as the pause of its handler, and does not see it.',
    rule: 'A batch never has requests for both a handler and its schedules.',
    edits: [['requests/request-batch.js', 'isForSchedules.get(job) === (id === undefined)', 'false']],
  },
]);
