import { describe, expect, it } from '@jest/globals';
import { checkLine, describeOutage } from './traffic-words.js';

describe("the labels of the demo page's traffic chart", () => {
  it.each([
    [{ silentMs: null, isSilent: false }, ''],
    [{ silentMs: 40, isSilent: false }, ''],
    [{ silentMs: 143, isSilent: false }, '0.14 s'],
    [{ silentMs: 12_300, isSilent: true }, '12 s …'],
  ])('show the duration of an outage in seconds, and omit a very short one: %j', (mark, text) => {
    expect(describeOutage(mark)).toBe(text);
  });

  it('show how many orders were checked, lost and duplicated', () => {
    const check = { kind: 'running', checked: 1234, lost: 0, doubled: 0, remarks: [], ok: true } as const;

    expect(checkLine(check)).toBe('0 lost, 0 duplicated, checked 1,234');
    expect(checkLine({ ...check, kind: 'whole' })).toBe(
      '0 lost, 0 duplicated, checked 1,234, on every running replica',
    );
  });
});
