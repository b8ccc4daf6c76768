import { describe, expect, it } from '@jest/globals';
import {
  BackpressureError,
  IndeterminateError,
  NoLeaderError,
  NotLeaderError,
  ProposalRejectedError,
} from '../../primitives/errors/leader-errors.js';
import { type FailureKind, classifyFailure } from './classify-failure.js';

const coded = (code: string): Error => Object.assign(new Error(code), { code });

describe('classifyFailure', () => {
  const cases: [string, unknown, FailureKind][] = [
    ['NotLeaderError', new NotLeaderError('a', undefined, 1), 'notLeader'],
    ['NoLeaderError', new NoLeaderError('g', 1), 'notLeader'],
    ['a response with status 421', { status: 421 }, 'notLeader'],
    ['a refused connection', coded('ECONNREFUSED'), 'unreachable'],
    ['a host name that does not resolve', coded('ENOTFOUND'), 'unreachable'],
    [
      'a fetch whose connection was refused',
      Object.assign(new TypeError('fetch failed'), { cause: coded('ECONNREFUSED') }),
      'unreachable',
    ],
    ['a host out of reach', Object.assign(coded('EHOSTUNREACH'), { syscall: 'connect' }), 'unreachable'],
    [
      'a host that went out of reach after the request was sent',
      Object.assign(coded('EHOSTUNREACH'), { syscall: 'read' }),
      'indeterminate',
    ],
    ['a connection reset', coded('ECONNRESET'), 'indeterminate'],
    ['a socket that closed under undici', coded('UND_ERR_SOCKET'), 'indeterminate'],
    ['an aborted request', new DOMException('aborted', 'AbortError'), 'indeterminate'],
    ['IndeterminateError', new IndeterminateError(1, 1, 'leadershipLost'), 'indeterminate'],
    ['any error with definite: false', { definite: false }, 'indeterminate'],
    ['BackpressureError', new BackpressureError('proposalsMax', 1), 'final'],
    ['ProposalRejectedError', new ProposalRejectedError('tooLarge', 'x'), 'final'],
    ['an unknown error', new Error('x'), 'final'],
    ['something that is not an error', 'x', 'final'],
  ];
  it.each(cases)(
    'classifies a failed call as notLeader, unreachable, indeterminate (outcome unknown) or final: %s',
    (_, error, kind) => {
      expect(classifyFailure(error)).toBe(kind);
    },
  );

  it('terminates when the cause chain of an error is circular', () => {
    const ring: { cause?: unknown } = {};
    ring.cause = ring;

    expect(classifyFailure(ring)).toBe('final');
  });
});
