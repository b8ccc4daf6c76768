import { describe, expect, it } from '@jest/globals';
import { checkHistory, type Call } from './history.js';
import type { Body } from './packet.js';

type Step = readonly [request: Body, response: Body | undefined];

const error = (code: number): Body => ({ type: 'error', code });
const write = (value: number, response: Body = { type: 'write_ok' }): Step => [{ type: 'write', value }, response];
const read = (value: unknown): Step => [{ type: 'read' }, { type: 'read_ok', value }];
const cas = (from: number, response: Body = { type: 'cas_ok' }): Step => [{ type: 'cas', from, to: 9 }, response];
const missing: Step = [{ type: 'read' }, error(20)];

function inTurn(steps: readonly Step[]): Call[] {
  return steps.map(([request, body], at) => ({
    client: 'c1',
    node: 'n1',
    request: { ...request, key: 4 },
    msgId: at + 1,
    sentMs: at * 10,
    response: body && { body, atMs: at * 10 + 5, from: 'n1' },
  }));
}

describe('the linearizability check of a Maelstrom lin-kv history', () => {
  it.each<[string, Step[]]>([
    ['a missing key as an error or as null', [missing, read(null), cas(1, error(20)), cas(1, error(22))]],
    ['a cas that fails and one that succeeds', [write(1), cas(2, error(22)), cas(1), read(9)]],
    [
      'a write without a response that takes effect late',
      [[{ type: 'write', value: 1 }, undefined], write(2), read(1)],
    ],
    ['an error without a code that took effect', [write(1, { type: 'error' }), read(1)]],
    ['indefinite errors with and without effect', [write(1, error(13)), write(2, error(1000)), read(1)]],
  ])('accepts a history with %s', (_what, steps) => {
    expect(checkHistory(inTurn(steps))).toBeUndefined();
  });

  it.each<[string, Step[]]>([
    ['a lost write', [write(1), missing]],
    ['a rejected write that takes effect', [write(1, error(11)), read(1)]],
    ['two successful cas requests from the same value', [write(1), cas(1), cas(1)]],
    ['a cas that fails on the right value', [write(1), cas(1, error(22))]],
    ['a number that comes back as text', [write(1), read('1')]],
  ])('rejects a history with %s', (_what, steps) => {
    expect(checkHistory(inTurn(steps))?.promise).toBe('Linearizability');
  });

  it('reports a stale read with its time and the preceding writes', () => {
    const breach = checkHistory(inTurn([write(1), write(2), read(1)]));

    expect(breach?.atMs).toBe(25);
    expect(breach?.detail).toMatch(/^stale read of key 4: n1 returned 1, although n1 had acknowledged the write of 2/);
    expect(breach?.detail).toMatch(
      /write 1 .*<-- older write\n.*write 2 .*<-- newer write\n.*read → 1 .*<-- stale read$/,
    );
  });

  it('lists the preceding operations for a violation that is not a stale read', () => {
    const breach = checkHistory(inTurn([write(1), read(7)]));

    expect(breach?.detail).toMatch(/^no order .* key 4[^]*read → 7[^]*write 1 → ok/);
  });
});
