import { describe, expect, it } from '@jest/globals';
import { parseSignal } from './kill-signal.js';

describe('parseSignal', () => {
  it.each([
    ['KILL', 'SIGKILL'],
    ['SIGTERM', 'SIGTERM'],
    ['abrt', 'SIGABRT'],
  ])('accepts a signal name in either letter case, with or without the SIG prefix: %s is %s', (text, signal) => {
    expect(parseSignal(text)).toBe(signal);
  });

  it.each(['STOP', 'SIGCONT', 'TSTP'])(
    'rejects the signal %s, and suggests the pause and resume commands instead',
    (text) => {
      expect(() => parseSignal(text)).toThrow(/pause <name>/);
    },
  );

  it.each(['', '9', 'HARD', '__proto__'])('rejects %p, which is not a signal', (text) => {
    expect(() => parseSignal(text)).toThrow(/Unknown signal/);
  });
});
