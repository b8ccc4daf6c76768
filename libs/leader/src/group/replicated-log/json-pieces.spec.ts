import { describe, expect, it } from '@jest/globals';
import { seededRandom } from '../../../test/log-store/seeded-random.js';
import { jsonPieces } from './json-pieces.js';

const written = (value: unknown): string => [...jsonPieces(value)].join('');

/** Generates a random value that covers JSON's special cases, in arrays and objects of all sizes. */
function generated(random: () => number, depth: number): unknown {
  const kind = Math.floor(random() * (depth > 3 ? 12 : 16));
  const scalars = [
    ...[
      undefined,
      null,
      true,
      0.1,
      -0,
      NaN,
      'text',
      'ü "\\\n\u2028',
      '\ud800',
      () => 1,
      new Date(0),
      new String('boxed'),
    ],
  ];
  if (kind < scalars.length) return scalars[kind];
  const length = Math.floor(random() ** 4 * (depth === 0 ? 9000 : 3000));
  const values = Array.from({ length }, () => (random() < 0.001 ? generated(random, depth + 1) : scalars[length % 12]));
  values.push(generated(random, depth + 1));
  return kind % 2 === 0 ? values : Object.fromEntries(values.map((value, at) => [at % 3 === 0 ? at : `k${at}`, value]));
}

describe('JSON that is serialized in chunks', () => {
  it('equals the output of JSON.stringify for any value', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const value = [generated(seededRandom(seed), 0), generated(seededRandom(-seed), 0)];

      expect({ seed, isSame: written(value) === JSON.stringify(value) }).toEqual({ seed, isSame: true });
    }
  });

  it.each([
    ['a large list', Array.from({ length: 100_000 }, (_, id) => ({ id, name: 'tux' }))],
    [
      'a large list below small objects',
      { a: { b: [Array.from({ length: 100_000 }, (_, id) => ({ id, name: 'tux' }))] } },
    ],
    ['an object with many keys', Object.fromEntries(Array.from({ length: 100_000 }, (_, id) => [`key-${id}`, { id }]))],
    ['many long strings', Array.from({ length: 200 }, () => 'x'.repeat(20_000))],
  ])('keeps every chunk small, even for a large value: %s', (_what, value) => {
    const lengths = [...jsonPieces(value)].map(({ length }) => length);

    expect(Math.max(...lengths)).toBeLessThan(150_000);
    expect(written(value)).toBe(JSON.stringify(value));
  });

  it('throws for a circular structure', () => {
    const state: unknown[] = Array.from({ length: 5000 }, (_, id) => id);
    state.push({ state });

    expect(() => written(state)).toThrow(TypeError);
  });
});
