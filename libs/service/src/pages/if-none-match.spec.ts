import { describe, expect, it } from '@jest/globals';
import { matchesEtag } from './if-none-match.js';

describe('matching of the If-None-Match header', () => {
  it.each([
    [undefined, false],
    ['"4.17"', true],
    ['W/"4.17"', true],
    ['"4.16", "4.17"', true],
    ['*', true],
    ['"4.16"', false],
    ['4.17', false],
    ['', false],
  ])(
    'succeeds only if the header is * or lists the quoted ETag, weak or strong (ETag: "4.17", header: %s, match: %s)',
    (header, expected) => {
      expect(matchesEtag(header, '"4.17"')).toBe(expected);
    },
  );
});
