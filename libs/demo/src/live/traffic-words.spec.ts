import { describe, expect, it } from '@jest/globals';
import { describeOutage, verdictOf } from './traffic-words.js';

describe("the labels of the demo page's traffic chart", () => {
  it.each([
    [{ silentMs: null, isSilent: false }, ''],
    [{ silentMs: 40, isSilent: false }, ''],
    [{ silentMs: 143, isSilent: false }, '0.14 s'],
    [{ silentMs: 12_300, isSilent: true }, '12 s …'],
  ])('show the duration of an outage in seconds, and omit a very short one: %j', (mark, text) => {
    expect(describeOutage(mark)).toBe(text);
  });

  const check = { kind: 'running', checked: 1234, lost: 0, doubled: 0, remarks: [], ok: true } as const;

  // prettier-ignore
  it.each([
    ['shopping', {}, 'good', /^0 lost, 0 duplicated, checked 1,234$/],
    ['leaving', {}, 'good', /^0 lost, 0 duplicated, checked 1,234$/],
    ['idle', { kind: 'whole' }, 'good', /^0 lost, 0 duplicated, checked 1,234, on every running replica$/],
    ['idle', {}, 'unfinished', /^The final check could not finish\./],
    ['idle', { ok: false, lost: 2 }, 'bad', /^2 lost, 0 duplicated/],
    ['idle', { ok: false, kind: 'whole' }, 'bad', /^A guarantee was violated\.$/],
  ] as const)('give the verdict while the shoppers are %s, for the check %j', (state, found, tone, text) => {
    expect(verdictOf({ state, check: { ...check, ...found } })).toEqual({ tone, text: expect.stringMatching(text) });
  });
});
