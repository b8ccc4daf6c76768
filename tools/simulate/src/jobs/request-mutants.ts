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
    edits: [['scheduling/job-scheduler.js', 'isWaiting ? notServing(declared) : declared', 'declared']],
  },
  {
    name: 'handler-and-schedule-together',
    description:
      'A request for a schedule is decided in the same entry as the pause of its handler, and does not see it.',
    rule: 'A batch never has requests for both a handler and its schedules.',
    edits: [['requests/request-batch.js', 'isForSchedules.get(job) === (id === undefined)', 'false']],
  },
  {
    name: 'request-applied-as-of-reading',
    description: 'A stored request takes effect when a leader reads it.',
    rule: 'A request takes effect at the time at which it was stored.',
    breaks: 'Stored Time',
    edits: [['core/job-request.js', 'Math.max(request.storedAt, ', 'Math.max(now, ']],
  },
  {
    name: 'due-time-before-reading',
    description: 'A leader that has stalled records due times before it reads the requests that were stored meanwhile.',
    rule: 'A due time is recorded only when the requests that were stored before it are applied.',
    breaks: 'Stored Time',
    edits: [['scheduling/job-scheduler.js', 'Math.min(now, mark?.at ?? now)', 'now']],
  },
  {
    name: 'handler-remembers-one-pause',
    description: 'A run that was due between two stored pauses of its handler is dropped.',
    rule: 'A handler remembers when its pauses began and ended.',
    breaks: 'Stored Time',
    edits: [['core/pauses.js', 'from: state.pausedAt ?? 0', 'from: 0']],
  },
  {
    name: 'call-before-reading',
    description: 'A leader calls a method as soon as its start is committed.',
    rule: 'The leader reads the stored requests between committing a start and calling its method.',
    breaks: 'Requests First',
    edits: [['scheduling/request-barrier.js', 'this.lastPassed.sequence >= sequence', 'true']],
  },
  {
    name: 'start-not-withdrawn',
    description: 'A request treats a start whose method has not been called as a running attempt.',
    rule: 'A request withdraws a start whose method has not been called.',
    breaks: 'Requests First',
    edits: [['core/decide-job.js', 'inputs.isUncalled && ', 'false && ']],
  },
  {
    name: 'call-despite-handler-pause',
    description: 'A method is called although its handler was paused after the start was decided.',
    rule: "The leader checks the handler's pause again before it calls the method.",
    breaks: 'Requests First',
    edits: [['scheduling/method-calls.js', 'ledger.jobs.get(job)?.state.paused', 'false']],
  },
  {
    name: 'every-request-restarts',
    description: 'A steady stream of requests for a schedule keeps it from running.',
    rule: 'A withdrawn start is restored if the requests have spared its run.',
    breaks: 'Progress',
    edits: [['core/decide-job.js', 'draft.restoreStart(withdrawn);', ';']],
  },
  {
    name: 'poll-while-waiting',
    description: 'The leader polls a slow server again while its last read is still waiting.',
    rule: 'Waiting adds no load: a poll is skipped while a read is in flight.',
    breaks: 'Progress',
    edits: [[feed, 'this.isWoken = true;', 'this.isWoken = true; if (this.isBusy) this.source.last(() => {});']],
  },
]);
