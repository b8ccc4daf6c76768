import { expect, it } from '@jest/globals';
import { errorText } from './error-text.js';

const rejected = (address: string) => new Error(`connect ECONNREFUSED ${address}`);
const cyclic = new Error('again');
cyclic.cause = cyclic;

it.each([
  [new Error('fetch failed', { cause: rejected('::1') }), 'fetch failed; caused by: connect ECONNREFUSED ::1'],
  [new Error('Query failed: no table', { cause: new Error('no table') }), 'Query failed: no table'],
  [new Error('rejected', { cause: { status: 402 } }), 'rejected; caused by: { status: 402 }'],
  [
    new AggregateError([rejected('::1'), rejected('127.0.0.1')]),
    'AggregateError [connect ECONNREFUSED ::1; connect ECONNREFUSED 127.0.0.1]',
  ],
  [new AggregateError([...'abcdefg'], 'some failed'), 'some failed [a; b; c; d; e; 2 more]'],
  [new TypeError(), 'TypeError'],
  [cyclic, 'again'],
])(
  'errorText describes any thrown value, including its causes and aggregated errors: %p becomes %p',
  (thrown, text) => {
    expect(errorText(thrown)).toBe(text);
  },
);
