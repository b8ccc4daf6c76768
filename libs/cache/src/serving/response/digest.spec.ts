import { expect, it } from '@jest/globals';

import { digestOf } from './digest.js';
import { Payload } from './payload.js';

class Toy {
  price = 1;
}

function values() {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const containers = [1, 2].flatMap((n) => [
    ...[new Date(n), new Map([[0, n]]), new Set([n]), Buffer.of(n), Uint8Array.of(n), Uint8Array.of(n).buffer],
    ...[new URL(`http://shop/${n}`), new RegExp(`${n}`), { [Symbol.for('id')]: n }, Object.assign([], { total: n })],
    Object.defineProperty(new Toy(), 'hidden', { value: n }),
  ]);
  const scalars = [undefined, null, NaN, 0, -0, 1, '1', 1n, true, 'true', '\ud800', '\ud801'];
  return [
    ...scalars,
    ...containers,
    cycle,
    [],
    [[]],
    ['a,b'],
    ['a', 'b'],
    {},
    { price: undefined },
    { price: 1 },
    new Toy(),
  ];
}

const digest = (value: unknown) => digestOf(new Payload(value), []);

it('is the same for equal values, and differs for values that JSON would confuse', () => {
  const digests = values().map(digest);

  expect(values().map(digest)).toEqual(digests);
  expect(new Set([...digests, undefined]).size).toBe(digests.length + 1);
});

it('differs for equal values in different groups', () => {
  expect(digestOf(new Payload(1), ['groups/prices'])).not.toBe(digest(1));
});

it('does not exist for a function, a symbol or a response with its own status', () => {
  const response = new Payload(1, { status: 404, headers: new Map() });

  expect([digest({ price: () => 1 }), digest([Symbol()]), digestOf(response, [])]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
