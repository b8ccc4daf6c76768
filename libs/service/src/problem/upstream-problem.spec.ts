import { describe, expect, it } from '@jest/globals';
import { ProductView, readResult } from '@toystore/contracts';
import { JsonLogger } from '../log/json-logger.js';
import { ProblemError } from './problem-error.js';
import { ProblemFilter, type ProblemResponse } from './problem.filter.js';

const filter = new ProblemFilter(new JsonLogger({ level: 'silent', worker: 'test' }));
const target = { method: 'GET', path: '/reviews/tux', receiver: 'reviews' };

function relay({ status, headers, body }: ProblemResponse) {
  try {
    return readResult(ProductView, { target, response: { status, headers, body: Buffer.from(body) } });
  } catch (error) {
    return filter.answerTo(error, target);
  }
}

describe('a route that calls another service with readResult', () => {
  it.each([
    new ProblemError('not-found', 'No such review.'),
    new ProblemError('validation-failed', 'Invalid.', { errors: [{ pointer: '/stars', detail: 'is too high' }] }),
    new ProblemError('unavailable', 'Starting.', { retryAfterMs: 3000 }),
    new ProblemError('unauthenticated', 'Log in.'),
    new ProblemError('bad-request', 'Deleted.', { status: 410, title: 'Gone' }),
  ])('passes on the problem $code', (problem) => {
    const response = filter.answerTo(problem, target);

    expect(relay(response)).toEqual(response);
  });

  it.each([
    ['a failure', filter.answerTo(new Error('secret'), target), 502],
    [
      'a rejected signature',
      filter.answerTo(new ProblemError('unauthenticated', '', { extensions: { reason: 'bad_signature' } }), target),
      503,
    ],
    ["a proxy's page", { status: 404, headers: {}, body: '<html>' }, 502],
    ['an invalid body', { status: 200, headers: {}, body: '{}' }, 502],
  ])('does not pass on %s', (_what, response, status) => {
    expect(relay(response)).toMatchObject({ status });
  });
});
