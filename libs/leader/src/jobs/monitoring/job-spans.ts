import type { JobObserver } from '../job-observers.js';
import { loggedStack } from '../nest/error-stack.js';
import { inSpan, isTracing } from '../../primitives/tracing.js';

/**
 * Creates a span for each attempt. The span belongs to the trace of the caller that requested the run, if there is one,
 * and otherwise starts a new trace.
 */
export function jobSpans(group: string): JobObserver {
  return {
    around: ({ job, id, dueAt, attempt, trace = {} }, call) => {
      if (!isTracing()) return call();
      const attributes = {
        'leader.group': group,
        'leader.job.name': job,
        ...(id !== undefined && { 'leader.job.id': id }),
        'leader.job.due_at': dueAt.toJSON() ?? 'invalid',
        'leader.job.attempt': attempt,
      };
      // The active span is never the parent, because a timer inherits it from whichever request happened to set the
      // timer.
      return inSpan(`job ${job}`, { attributes, parent: trace, stackOf: loggedStack }, call);
    },
  };
}
