import { EventEmitter } from 'node:events';

import { describe, expect, it } from '@jest/globals';

import { argumentValuesMax, digestOfArguments } from './argument-digest.js';

const named = () =>
  class Query {
    page = 1;
  };
const [One, Other] = [named(), named()];
class Secret {
  #name = 'ann';
  toString() {
    return this.#name;
  }
}
class ObjectId {
  static texts = new WeakMap<object, string>();
  constructor(private readonly id: string) {}
  get _bsontype() {
    return 'ObjectId';
  }
  getTimestamp() {}
  toHexString() {
    return ObjectId.texts.get(this) ?? this.id;
  }
  toString() {
    return this.toHexString();
  }
}
class EmptyQuery {}
const states = new WeakMap<object, string>();
const stateOf = (owner: object) => states.get(owner);
class Handle {
  name() {
    return stateOf(this);
  }
}
const tenant = Symbol('tenant');

const distinct = (): unknown[][] => [
  [],
  ...[undefined, null, 'null', '', 0, -0, 1, '1', 1n, NaN, true, 'true', [], [1], [[1]], [1, 1], [undefined], {}].map(
    (each) => [each],
  ),
  [undefined, undefined],
  ['a', 'b'],
  ['a"b'],
  ['ab'],
  [['a'], 'b'],
  [['a', 'b']],
  [{ page: 1 }],
  [{ page: '1' }],
  [{ page: undefined }],
  [{ 0: 1 }],
  [{ constructor: 'a' }],
  [{ constructor: 'b' }],
  [{ [tenant]: 'a' }],
  [{ [tenant]: 'b' }],
  [Object.defineProperty({}, 'tenant', { value: 'a' })],
  [Object.defineProperty({}, 'tenant', { value: 'b' })],
  [Object.assign(Object.create(null), { page: 1 })],
  [new One()],
  [new Other()],
  [new Date(1)],
  [new Date(2)],
  [new Map([['a', 1]])],
  [new Map([['a', 2]])],
  [new Set([1])],
  [new URL('http://a.test')],
  [new URLSearchParams('a=1')],
  [new URLSearchParams('a=2')],
  [/a/],
  [/a/i],
  [Buffer.from('a')],
  [Buffer.from('b')],
  ...[() => ['a'], () => new Map(), () => new Set(), () => new Date(1), () => /a/, () => Buffer.from('a')].flatMap(
    (create) =>
      [{ branch: 'north' }, { branch: 'south' }, { [tenant]: 'a' }].map((own) => [Object.assign(create(), own)]),
  ),
  [new EmptyQuery()],
  [new ObjectId('a')],
  [new ObjectId('b')],
];

describe('the digest of arguments', () => {
  it('differs for all arguments that a method can tell apart, and is the same for equal ones', () => {
    const digests = distinct().map(digestOfArguments);

    expect(digests).not.toContain(undefined);
    expect(new Set(digests).size).toBe(digests.length);
    expect(distinct().map(digestOfArguments)).toEqual(digests);
  });

  const cycle: { self?: object } = {};
  cycle.self = cycle;

  it.each<[string, unknown]>([
    ['a function', { can: () => true }],
    ['a symbol', tenant],
    ['a private field', { user: new Secret() }],
    ['an accessor', Object.defineProperty({}, 'tenant', { get: () => 'a' })],
    ['methods without visible state', new (class extends Handle {})()],
    ['a function on an array', Object.assign([], { can: () => true })],
    ['a proxy', new Proxy({}, {})],
    ['a promise', Promise.resolve('ann')],
    ['a weak map', new WeakMap()],
    ['a subclass of Map', new (class extends Map {})()],
    ['an emitter with a listener', new EventEmitter().on('close', () => undefined)],
    ['a cycle', cycle],
    ['too many values', new Array(argumentValuesMax).fill(0)],
  ])('is undefined for %s', (_, value) => {
    expect(digestOfArguments([value])).toBeUndefined();
  });

  it('accepts as many values as the limit', () => {
    expect(digestOfArguments([new Array(argumentValuesMax - 1).fill(0)])).toBeDefined();
  });
});
