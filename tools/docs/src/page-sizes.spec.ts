import { describe, expect, it } from '@jest/globals';
import { pages, read } from './repository-files.js';

const guideWordsMax = 1_250;
const medianWordsMax = 920;
const advice = 'Move a section to another page or a doc comment. Do not shorten sentences.';

/** The recorded size of each handwritten reference page, in words. It may grow by a tenth. */
const referenceWords: Readonly<Record<string, number>> = {
  'ARCHITECTURE.md': 2_116,
  'docs/internals/decisions.md': 5_125,
  'docs/internals/protocols.md': 4_514,
  'docs/store/runbook.md': 1_919,
};

/** The generated reference, the index and the page that forwards old links have no limit. */
const unlimited = /^docs\/(reference\/|README\.md)/;
const guides = pages.filter(
  (page) => /^(docs\/|README|CONTRIBUTING)/.test(page) && !unlimited.test(page) && !(page in referenceWords),
);

/** Code blocks do not count, so that no limit discourages an example. */
const wordsOf = (text: string): number => text.replaceAll(/^ *```[^]*?^ *```/gm, '').match(/\S+/g)?.length ?? 0;
const wordsIn = (page: string): number => wordsOf(read(page));

const excess = (subject: string, words: number, wordsMax: number): string | undefined =>
  words > wordsMax ? `${subject} has ${words} words, and the limit is ${wordsMax}. ${advice}` : undefined;

describe('the size of the pages', () => {
  it('counts the prose around and between code blocks, but not the code', () => {
    expect(wordsOf('One `two`\n\n```ts [a]\nlet a;\n```\n\nthree\n\n```sh\nls -l\n```\n\nfour\n')).toBe(4);
  });

  it.each(guides)('is within the limit of a guide: %s', (page) => {
    expect(excess(page, wordsIn(page), guideWordsMax)).toBeUndefined();
  });

  it('has a median that is well below that limit', () => {
    const sizes = guides.map(wordsIn).sort((a, b) => a - b);
    const middle = (sizes.length - 1) / 2;
    const median = ((sizes[Math.floor(middle)] ?? Infinity) + (sizes[Math.ceil(middle)] ?? Infinity)) / 2;

    expect(excess('The median guide', median, medianWordsMax)).toBeUndefined();
  });

  it.each(Object.entries(referenceWords))('has grown by at most a tenth: %s', (page, recorded) => {
    expect(excess(page, wordsIn(page), Math.floor(recorded * 1.1))).toBeUndefined();
  });
});
