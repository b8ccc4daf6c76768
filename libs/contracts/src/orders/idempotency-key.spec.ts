import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { describeKeyProblem, otherSpellingOf, parseIdempotencyKey } from './idempotency-key.js';

describe('parseIdempotencyKey', () => {
  it.each([
    'a',
    '"quoted"',
    '"two words"',
    '"a \\"b\\" \\\\"',
    '01890a5d-ac96-774b-bcce-b302099a8057',
    'x'.repeat(255),
    `"${'x'.repeat(255)}"`,
    '!~',
  ])('returns a valid key unchanged, whether or not it is quoted: %j', (key) => {
    expect(parseIdempotencyKey(key)).toBe(key);
  });

  it.each([
    '',
    'a b',
    'a, b',
    '"a", "b"',
    '"a b',
    '"a \\b"',
    '"é"',
    'é',
    'a\n',
    '"a"\n',
    '\u0000',
    'x'.repeat(256),
    `"${' '.repeat(256)}"`,
    undefined,
    7,
    ['a'],
  ])(
    'returns undefined for a value that is not a valid key, such as one that is too long or not printable ASCII: %j',
    (key) => {
      expect(parseIdempotencyKey(key)).toBeUndefined();
    },
  );
});

describe('the error message for an empty idempotency key, as sent by a client with an unset variable', () => {
  it.each(['', '""', '"', "''", ' ', '"   "', `"''"`, '"\\"\\""'])(
    'is returned for a key that contains nothing but spaces, quotes or backslashes: %j',
    (key) => {
      expect(parseIdempotencyKey(key)).toBeUndefined();
      expect(describeKeyProblem(key)).toMatch(/is empty, so all clients that send it would share one order/);
    },
  );

  it.each(['a b', 'x'.repeat(256), '"", ""', '"a", "a"', undefined])(
    'is not returned for the key %j, which is invalid for another reason',
    (key) => {
      expect(describeKeyProblem(key)).toMatch(/must be sent once, as/);
    },
  );
});

describe('otherSpellingOf (converts an idempotency key between its quoted and unquoted forms)', () => {
  it.each([
    ['k', '"k"'],
    ['a"b', '"a\\"b"'],
    ['a\\b', '"a\\\\b"'],
    ['""', '"\\"\\""'],
  ])('converts %s to %s and back', (bare, quoted) => {
    expect(otherSpellingOf(bare)).toBe(quoted);
    expect(otherSpellingOf(quoted)).toBe(bare);
  });

  it.each(['"two words"', '"\\"k\\""'])('returns undefined for %s, which has no unquoted form', (key) => {
    expect(otherSpellingOf(key)).toBeUndefined();
  });

  it('never maps two different keys to the same key', async () => {
    const character = fc.constantFrom('"', '\\', 'a', ' ');
    await fc.assert(
      fc.property(fc.string({ unit: character, minLength: 1, maxLength: 8 }), (key) => {
        fc.pre(parseIdempotencyKey(key) !== undefined);
        const other = otherSpellingOf(key);

        if (other === undefined) return;
        expect(parseIdempotencyKey(other)).toBe(other);
        expect(otherSpellingOf(other)).toBe(key);
      }),
    );
  });
});
