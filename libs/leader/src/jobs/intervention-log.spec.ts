import { expect, it } from '@jest/globals';
import { IndeterminateError, UnknownJobError } from '../primitives/errors/leader-errors.js';
import type { JobReceipt, JobRequest } from './core/job-request.js';
import { InterventionLog } from './intervention-log.js';

const changed: JobReceipt = { index: 1, dueAt: 1, replayed: false };

async function linesFor(requests: readonly JobRequest[], result: JobReceipt | Error = changed): Promise<string[]> {
  const lines: string[] = [];
  const log = new InterventionLog((text) => lines.push(text));
  const receipt = result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
  await Promise.allSettled(requests.map((request) => log.watch(request, receipt)));
  return lines;
}

it.each<[JobRequest, JobReceipt | Error, string[]]>([
  [{ kind: 'cancel', job: 'a', dueAt: 1 }, changed, ['a request to cancel a run of job "a" was accepted']],
  [{ kind: 'remove', job: 'a' }, changed, ['a request to remove job "a" was accepted']],
  [{ kind: 'run', job: 'a', key: 'k' }, changed, []],
  [{ kind: 'unschedule', job: 'a', id: 'x' }, { ...changed, replayed: true }, []],
  [{ kind: 'pause', job: 'a' }, new UnknownJobError('a'), []],
  [
    { kind: 'pause', job: 'a' },
    new IndeterminateError(0, 1, 'deadlinePassed'),
    ['a request to pause job "a" was not confirmed, and may still take effect'],
  ],
])('InterventionLog logs only what stops or resumes a job, or may have: %j', async (request, result, lines) => {
  expect(await linesFor([request], result)).toEqual(lines);
});

it('InterventionLog names every schedule of a bulk operation, in few lines and in order', async () => {
  const ids = Array.from({ length: 130 }, (_, offset) => `id-${offset}`);

  const lines = await linesFor([
    ...ids.map((id) => ({ kind: 'unschedule', job: 'a', id }) as const),
    { kind: 'pause', job: 'a', id: 'other' },
  ]);

  expect(lines.join().match(/id-\d+/g)).toEqual(ids);
  expect(lines.slice(3)).toEqual(['a request to pause job "a" (schedule "other") was accepted']);
});

it('InterventionLog escapes text that could forge a line or control a terminal', async () => {
  const [line] = await linesFor([{ kind: 'pause', job: 'a\n\u001b[2J\u009b', id: '"\u2028\u202eé' }]);

  expect(line).toContain(String.raw`job "a\n\u001b[2J\u009b" (schedule "\"\u2028\u202eé")`);
});
