import { describe, expect, it } from '@jest/globals';
import { readableLine } from './readable-line.js';

const time = new Date(2030, 0, 1, 9, 5, 7).toISOString();
const format = (fields: object): string =>
  readableLine('order-1', JSON.stringify({ time, level: 'warn', worker: 'order-1', ...fields }));

describe('readableLine, which formats a JSON log line for the terminal', () => {
  it('shows the process, the local time, the level, the message and the fields', () => {
    expect(format({ message: 'request', path: '/orders', status: 503, reason: 'no leader' })).toBe(
      'order-1  09:05:07 warn  request path=/orders status=503 reason="no leader"',
    );
  });

  it('indents further lines of a message, and a stack trace', () => {
    expect(format({ message: 'failed\ntwice', stack: 'Error: full\n    at write' }).split('\n')).toEqual([
      'order-1  09:05:07 warn  failed',
      'order-1    twice',
      'order-1    Error: full',
      'order-1        at write',
    ]);
  });

  it('escapes control characters', () => {
    expect(format({ message: '\u001b[2J', name: '\u009b' })).toBe('order-1  09:05:07 warn  \\x1b[2J name=\\x9b');
  });

  it.each(['plain text', '{"a":1}', '7', 'null'])(
    'only adds the process name to the line %s, which is not a log entry',
    (line) => {
      expect(readableLine('catalog', line)).toBe(`catalog  ${line}`);
    },
  );
});
