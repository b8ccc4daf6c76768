import { describe, expect, it } from '@jest/globals';
import { mentionedIn } from './mentions.js';

/** Every text of one to `lengthMax` words, each of which is `a` or `ab`. */
function textsUpTo(lengthMax: number): readonly string[] {
  const shorter = lengthMax === 1 ? [] : textsUpTo(lengthMax - 1);
  return ['a', 'ab'].flatMap((word) => [word, ...shorter.map((rest) => `${word} ${rest}`)]);
}

describe.each([
  ['at first', ''],
  ['after a long value has made it index the names', 'x'.repeat(1000)],
])('mentionedIn %s', (_, earlierValue) => {
  const testFor = (...names: string[]): ((value: string) => boolean) => {
    const mentions = mentionedIn(names);
    mentions(earlierValue);
    return mentions;
  };

  it('finds exactly the contiguous sequences of whole words', () => {
    const values = textsUpTo(5);

    for (const name of textsUpTo(8))
      expect(values.filter(testFor(name))).toEqual(values.filter((value) => ` ${name} `.includes(` ${value} `)));
  });

  it('ignores case and punctuation, and joins no words of different names', () => {
    expect(['Red/L', 'lego', 'l lego', '-'].map(testFor('Kite - red, L', 'Lego'))).toEqual([true, true, false, false]);
  });
});
