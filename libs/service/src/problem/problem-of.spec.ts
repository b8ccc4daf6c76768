import { BadRequestException, HttpException, NotFoundException } from '@nestjs/common';
import { describe, expect, it } from '@jest/globals';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  UnexpectedAnswerError,
} from '@toystore/contracts';

import { UnauthenticatedCallError } from '../auth/unauthenticated-call-error.js';

import { ProblemError } from './problem-error.js';
import { problemOf } from './problem-of.js';

const target: CallTarget = { method: 'POST', path: '/debits', receiver: 'catalog' };

describe('problemOf (maps errors to problem+json responses)', () => {
  it('returns a ProblemError unchanged', () => {
    const problem = new ProblemError('unknown-product', 'x');

    expect(problemOf(problem)).toBe(problem);
  });

  it.each<[string, unknown, string, number]>([
    ['an unauthenticated call', new UnauthenticatedCallError('replayed'), 'unauthenticated', 401],
    ['a failure to connect', new ConnectionFailedError(target, { definite: true, cause: 'x' }), 'unavailable', 503],
    ['a broken connection', new ConnectionFailedError(target, { definite: false, cause: 'x' }), 'outcome-unknown', 504],
    [
      'a timeout before the call was sent',
      new DeadlineExceededError(target, { deadlineMs: 1, definite: true }),
      'unavailable',
      503,
    ],
    [
      'a timeout after sending',
      new DeadlineExceededError(target, { deadlineMs: 1, definite: false }),
      'outcome-unknown',
      504,
    ],
    ['an aborted call', new CallAbortedError(target, { definite: false }), 'outcome-unknown', 504],
    [
      'an invalid response',
      new UnexpectedAnswerError(target, { status: 500, reason: 'secret reason' }),
      'bad-gateway',
      502,
    ],
    [
      'a 401 from another service',
      new UnexpectedAnswerError(target, { status: 401, reason: 'secret reason' }),
      'unavailable',
      503,
    ],
    ['a 404 of Nest', new NotFoundException(), 'not-found', 404],
    ['a 421 of a library', new HttpException({ leader: 'order-3', term: 7 }, 421), 'not-leader', 421],
    ['a 412 of a library', new HttpException({ type: 'about:blank', title: 'x' }, 412), 'stale-fence', 412],
    ['a 412 of an application', new HttpException('changed', 412), 'bad-request', 412],
    ['a 418', new HttpException('teapot', 418), 'bad-request', 418],
    ['a 507', new HttpException('full', 507), 'internal', 507],
    ['a 402 of a plugin', { statusCode: 402, message: 'secret' }, 'bad-request', 402],
    [
      'a body limit of Fastify',
      { code: 'FST_ERR_CTP_BODY_TOO_LARGE', statusCode: 413, message: 'secret' },
      'payload-too-large',
      413,
    ],
    ['a client error of a plugin', { statusCode: 400, message: 'secret' }, 'bad-request', 400],
  ])('maps %s to the expected problem type and status', (_label, error, code, status) => {
    const problem = problemOf(error);

    expect(problem).toMatchObject({ code, status });
    expect(problem?.message).not.toContain('secret');
  });

  it.each([
    ['an ordinary error', new Error('x')],
    ['a string', 'x'],
    ['an undefined error', undefined],
    ['a failure of a plugin', { statusCode: 500 }],
    ['a 500 of Nest', new HttpException('secret', 500)],
  ])('returns undefined for %s, which has no problem mapping', (_label, error) => {
    expect(problemOf(error)).toBeUndefined();
  });

  it('keeps the custom fields of an HttpException as extensions, and leaves out its standard fields', () => {
    const problem = problemOf(
      new HttpException(
        { statusCode: 421, message: 'Ask order-3.', error: 'x', type: 'x', leader: 'order-3', term: 7 },
        421,
      ),
    );

    expect(problem?.message).toBe('Ask order-3.');
    expect(problem?.extra.extensions).toEqual({ leader: 'order-3', term: 7 });
  });

  it('joins an exception’s array of messages into one message', () => {
    expect(problemOf(new BadRequestException(['a', 'b']))?.message).toBe('a; b');
  });
});
