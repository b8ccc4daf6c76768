import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import type { Fault } from './fault.js';
import { FaultRequest } from './fault-request.js';
import { parseFault } from './parse-fault.js';

const read = (json: object): ReturnType<typeof parseFault> => {
  const parsed = parseDto(FaultRequest, json);
  if (!parsed.ok) throw new TypeError(JSON.stringify(parsed.problems));
  return parseFault(parsed.value);
};

describe('parseFault', () => {
  it.each<Fault>([
    { kind: 'kill', at: 'before-send', hit: 3 },
    { kind: 'block', ms: 5_000 },
    { kind: 'lose-unsynced' },
    { kind: 'disk-full', bytes: 4_096 },
    { kind: 'sync-error' },
    { kind: 'slow-sync', ms: 200 },
  ])('parses the fault injection request %j', (fault) => {
    expect(read(fault)).toEqual(fault);
  });

  it('defaults a kill fault to the first time its crash point is reached, and a disk-full fault to 0 remaining bytes', () => {
    expect(read({ kind: 'kill', at: 'after-reply' })).toEqual({ kind: 'kill', at: 'after-reply', hit: 1 });
    expect(read({ kind: 'disk-full' })).toEqual({ kind: 'disk-full', bytes: 0 });
  });

  it.each([
    [{ kind: 'kill' }, /requires at, the kill point.*before-commit/],
    [{ kind: 'block' }, /requires ms/],
    [{ kind: 'slow-sync' }, /requires ms/],
    [{ kind: 'disk-full', ms: 5 }, /does not accept ms/],
    [{ kind: 'sync-error', at: 'after-reply', hit: 1 }, /does not accept at or hit/],
  ])('rejects the invalid request %j and gives the reason', (json, why) => {
    expect(read(json)).toEqual({ kind: 'refused', why: expect.stringMatching(why) });
  });
});
