import { expect, it } from '@jest/globals';
import { stalledByIsolation } from './availability.js';
import type { Call } from './history.js';

const isolation = { atMs: 100, fault: { kind: 'isolate', victim: 'n0', direction: 'both', forMs: 100 } } as const;

function write(node: string, sentMs: number, atMs: number): Call {
  const response = { body: { type: 'write_ok' }, atMs, from: node };
  return { client: 'c3', node, msgId: 1, request: { type: 'write' }, sentMs, response };
}

it.each<[boolean, string, Call[], number]>([
  [false, 'the majority acknowledges a write', [write('n1', 150, 160)], 900],
  [false, 'the run ends before the isolation does', [], 150],
  [true, 'only the isolated node acknowledges writes', [write('n0', 150, 160)], 900],
  [true, 'writes succeed only before and after the isolation', [write('n1', 90, 110), write('n1', 150, 210)], 900],
])(
  'stalledByIsolation, which detects that isolating one node stopped all progress, returns %s when %s',
  (expected, _what, calls, endMs) => {
    expect(stalledByIsolation(isolation, calls, endMs)).toBe(expected);
  },
);
