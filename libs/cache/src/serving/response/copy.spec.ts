import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';

import { describe, expect, it } from '@jest/globals';

import { copyOf as firstCopyOf, UncopyableError } from './copy.js';
import { Payload } from './payload.js';

class Toy {
  tags = ['sea'];
  get first() {
    return this.tags[0];
  }
}

class Money {
  readonly #cents = 995;
  get cents() {
    return this.#cents;
  }
}

const stocks = new WeakMap<object, number>();

class Stocked {
  get stock() {
    return stocks.get(this);
  }
}

const stockOf = (shelf: object) => stocks.get(shelf);

class Shelf {
  stock() {
    return stockOf(this);
  }
}

describe.each([
  { which: 'the stored copy', copyOf: firstCopyOf },
  { which: "a hit's copy", copyOf: <T>(value: T): T => new Payload(value).value as T },
])('$which of a cached value', ({ copyOf }) => {
  it("copies a small Buffer without retaining Node's shared buffer pool", () => {
    const small = copyOf({ photo: Buffer.from('a few bytes') }).photo;
    expect(small.toString()).toBe('a few bytes');
    expect(small.buffer.byteLength).toBe(small.length);
  });

  it('preserves the class and the further properties of an array', () => {
    class Rows extends Array<string> {}
    const original = Object.assign(Rows.from(['tux']), { page: { total: 42 } });

    const copy = copyOf(original);
    original.page.total = 0;

    expect([copy instanceof Rows, [...copy], copy.page]).toEqual([true, ['tux'], { total: 42 }]);
  });

  it("copies the rows and the count of a driver's result set, without the driver's own state", () => {
    class Result extends Array<string> {
      readonly #count = 1;
      get count() {
        return this.#count;
      }
    }
    const original = Object.defineProperty(Result.from(['tux']), 'connection', { value: new EventEmitter() });

    const copy = copyOf(original) as Result;

    expect([[...copy], copy.count, 'connection' in copy]).toEqual([['tux'], 1, false]);
  });

  it('shares no mutable state, and preserves classes', () => {
    const toy = new Toy();
    const original = {
      toy,
      at: new Date(0),
      sizes: new Map([['a', [1]]]),
      kinds: new Set(['plush']),
      bytes: Buffer.from('a'),
    };

    const copy = copyOf(original);
    toy.tags.push('new');
    original.at.setTime(1);
    original.sizes.get('a')?.push(2);
    original.bytes[0] = 0;

    expect(copy).toEqual({
      toy: Object.assign(new Toy(), { tags: ['sea'] }),
      at: new Date(0),
      sizes: new Map([['a', [1]]]),
      kinds: new Set(['plush']),
      bytes: Buffer.from('a'),
    });
    expect([copy.toy instanceof Toy, copy.toy.first]).toEqual([true, 'sea']);
  });

  it('preserves circular references', () => {
    const family: { name: string; self?: object } = { name: 'tux' };
    family.self = family;

    const copy = copyOf(family);

    expect([copy.self === copy, copy === family]).toEqual([true, false]);
  });

  it('preserves a property of a plain object that is not enumerable, but not the state of a driver', () => {
    const original = Object.defineProperties({}, { hash: { value: 'x' }, response: { value: new EventEmitter() } });

    const copy = copyOf(original);

    expect([Object.getOwnPropertyNames(copy), Reflect.get(copy, 'hash'), Object.keys(copy)]).toEqual([
      ['hash'],
      'x',
      [],
    ]);
  });

  it.each([Object.seal, Object.freeze, Object])('copies an instance that holds its own class (%p)', (protect) => {
    const decimal = protect(Object.assign(new Toy(), { constructor: Toy })) as Toy;

    expect(Object.getOwnPropertyDescriptors(copyOf(decimal))).toEqual(Object.getOwnPropertyDescriptors(decimal));
  });

  it('does not turn an own __proto__ property into the prototype of the copy', () => {
    const copy = copyOf(JSON.parse('{"__proto__":{"isAdmin":true}}') as { isAdmin?: boolean });

    expect([copy.isAdmin, JSON.stringify(copy)]).toEqual([undefined, '{"__proto__":{"isAdmin":true}}']);
  });

  it('preserves property descriptors, and an own property that shadows an accessor of the class', () => {
    const toy = Object.defineProperties(new Toy(), {
      first: { value: 'own', enumerable: true, writable: true, configurable: true },
      hidden: { value: 1, writable: true, configurable: true },
    });

    expect(Object.getOwnPropertyDescriptors(copyOf(toy))).toEqual(Object.getOwnPropertyDescriptors(toy));
  });

  it('also copies the non-enumerable properties of an instance, and URL objects', () => {
    const hidden = Object.defineProperty(new Toy(), 'data', { value: { price: 10 } }) as Toy & { data: object };
    const link = new URL('http://127.0.0.1/');

    const copy = copyOf({ hidden, link });

    expect([copy.hidden.data, copy.link.href]).toEqual([{ price: 10 }, link.href]);
    expect([copy.hidden.data === hidden.data, copy.link === link]).toEqual([false, false]);
  });

  it.each(
    [[], new Map(), new Set(), new Date(0), /a/g, new URL('http://127.0.0.1/'), Buffer.of(1)].map((each) => [each]),
  )('copies the further properties of %p', (original) => {
    const symbol = Symbol('page');
    const extras = { page: { total: 42 }, [symbol]: 2 };

    const copy = copyOf(Object.assign(original, extras));

    expect([copy.page, copy[symbol], copy.page === extras.page]).toEqual([{ total: 42 }, 2, false]);
  });

  it.each([[['tux']], [{}], [new Map()]])('copies each non-enumerable object of %p that can be copied', (original) => {
    const page = { total: 42 };
    const failing = Object.defineProperty({}, 'state', { enumerable: true, get: () => JSON.parse('') });
    const hidden = { driver: { value: { page, pool: new EventEmitter() } }, lazy: { value: failing } };

    const copy = copyOf(Object.defineProperties(original, { ...hidden, meta: { value: { page } } }));

    const { value, enumerable } = Object.getOwnPropertyDescriptor(copy, 'meta') ?? {};
    expect([value, enumerable, value.page === page]).toEqual([{ page }, false, false]);
    expect(['driver' in copy, 'lazy' in copy]).toEqual([false, false]);
  });

  it('copies 5,000 rows whose non-enumerable properties lead to each other', () => {
    const rows = Array.from({ length: 5_000 }, () => ({}) as { page: { rows: object[] } });
    for (const row of rows) Object.defineProperty(row, 'page', { value: { rows } });

    const copy = copyOf(rows);

    expect(copy.every(({ page }) => page.rows === copy)).toBe(true);
  });

  it('keeps the identity of an object that is frozen at every depth', () => {
    const plan = Object.freeze(Object.assign(new Toy(), { tags: Object.freeze([Object.freeze({ seats: 9 })]) }));
    const cycle: { self?: object } = {};
    Object.freeze(Object.assign(cycle, { self: cycle }));

    const copy = copyOf(Object.freeze({ plan, cycle, at: new Date(0) }));

    expect([copy.plan === plan, copy.cycle === cycle, copyOf(plan) === plan]).toEqual([true, true, true]);
  });

  it.each([
    { what: 'an array that is not frozen', held: [] },
    { what: 'a Map', held: Object.freeze(new Map()) },
    { what: 'a Set', held: Object.freeze(new Set()) },
    { what: 'a Date', held: Object.freeze(new Date(0)) },
    { what: 'a buffer', held: Object.freeze(new ArrayBuffer(1)) },
    { what: 'an accessor', held: Object.freeze(Object.defineProperty({}, 'now', { get: Date.now, enumerable: true })) },
  ])('copies a frozen object that holds $what', ({ held }) => {
    const original = Object.freeze({ inner: Object.freeze({ held }) });

    const copy = copyOf(original);

    expect([copy === original, copy.inner === original.inner, copy.inner.held === held]).not.toContain(true);
  });

  it.each<(row: object) => object>([Object, Object.freeze])('copies 15,000 linked rows (%p)', (protect) => {
    let last: { previous?: object; at?: Date } = { at: new Date(0) };
    for (let count = 1; count < 15_000; count++) last = protect(Object.assign(new Toy(), { previous: last }));

    let row = copyOf(last);
    let length = 1;
    for (; row.previous !== undefined; length++) row = row.previous;

    expect([length, row.at]).toEqual([15_000, new Date(0)]);
  });

  it('copies an empty DTO', () => {
    class Filter {}

    expect(copyOf(new Filter())).toBeInstanceOf(Filter);
  });

  it.each([
    { what: 'methods but no properties', value: new Shelf() },
    { what: 'methods but no properties, although it is frozen', value: Object.freeze(new Shelf()) },
    { what: 'private fields, although it is frozen', value: Object.freeze(new Money()) },
    { what: 'the state of an error', value: new Error('Down.') },
    { what: 'private fields', value: new Money() },
    { what: 'native internal state', value: new URLSearchParams('a=b') },
    { what: 'state in a WeakMap', value: new Stocked() },
    { what: 'accessors', value: Object.defineProperty(new Toy(), 'price', { get: () => 10, enumerable: true }) },
    { what: 'functions', value: Object.assign(new Toy(), { connection: { query: () => undefined } }) },
    { what: 'the state of an iterator', value: new Set([1]).values() },
    { what: 'the state of a generator', value: (function* () {})() },
    { what: 'a hidden toJSON', value: Object.defineProperty({ hash: 'x' }, 'toJSON', { value: () => ({}) }) },
    { what: 'a toJSON in place of that of Date', value: Object.assign(new Date(0), { toJSON: () => '1970' }) },
    { what: 'an EventEmitter', value: Object.assign(new Toy(), { pool: new EventEmitter() }) },
  ])('throws for an object with $what, which cannot be copied faithfully', ({ value }) => {
    expect(() => copyOf({ value })).toThrow(UncopyableError);
  });
});

describe('the copies that hits receive', () => {
  class Rows extends Array<unknown> {}
  const symbol = Symbol('held');
  const holders: Record<string, (held: unknown) => object> = {
    'an array': (held) => [1, held],
    'an array with a total': (held) => Object.assign([], { total: held }),
    'a subclass of Array': (held) => Rows.from([held]),
    'an object': (held) => ({ id: 1, held }),
    'an object without a prototype': (held) => Object.assign(Object.create(null) as object, { held }),
    'a symbol': (held) => ({ [symbol]: held }),
    'a property named __proto__': (held) => ({ ['__proto__']: held }),
    'an instance': (held) => Object.assign(new Toy(), { held }),
    'a frozen instance': (held) => Object.freeze(Object.assign(new Toy(), { held })),
    'a Map': (held) => new Map([[held, held]]),
    'a Set': (held) => new Set([held]),
  };

  function objectsIn(value: unknown, found = new Set<object>()): Set<object> {
    if (typeof value !== 'object' || value === null || found.has(value)) return found;
    found.add(value);
    const items: unknown[] = value instanceof Map || value instanceof Set ? [...value.keys(), ...value.values()] : [];
    for (const item of [...items, ...Reflect.ownKeys(value).map((name): unknown => Reflect.get(value, name))])
      objectsIn(item, found);
    return found;
  }

  it.each(Object.entries(holders))('have the shape of the original and share no object, inside %s', (_, outer) => {
    for (const inner of Object.values(holders)) {
      const shared: unknown[] = [new Date(0), /a/g, new Uint8Array([1]), Buffer.from('a')];
      const original = outer([inner(shared), inner(shared)]);
      shared.push(original);
      const payload = new Payload(original);
      const stored = payload.held as object;

      const hits = [payload.value, payload.value] as object[];

      const shapeOf = (value: object): string => inspect(value, { depth: null, showHidden: true });
      expect(hits.map(shapeOf)).toEqual([shapeOf(stored), shapeOf(stored)]);
      expect(inspect(stored, { depth: null })).toBe(inspect(original, { depth: null }));
      const all = [original, stored, ...hits].flatMap((value) => [...objectsIn(value)]);
      expect([all.length, new Set(all).size]).toEqual(Array(2).fill(4 * objectsIn(original).size));
    }
  });

  it('do not inspect the value again', () => {
    let inspections = 0;
    class Counted {
      readonly id = 1;
      get [Symbol.toStringTag]() {
        return String((inspections += 1));
      }
    }
    const payload = new Payload([new Counted()]);

    const hit = payload.value;

    expect([inspections, Array.isArray(hit)]).toEqual([1, true]);
  });
});

it('counts the memory of a frozen value, which it does not copy', () => {
  expect(new Payload(Object.freeze([Object.freeze({ text: 'x'.repeat(1_000) })])).bytes).toBeGreaterThan(2_000);
});

it('does not copy a class that resembles ObjectId but keeps its ID private', () => {
  const ids = new WeakMap<object, string>();
  class ObjectId {
    get _bsontype() {
      return 'ObjectId';
    }
    toHexString() {
      return ids.get(this);
    }
    getTimestamp() {
      return new Date(0);
    }
  }
  const id = new ObjectId();
  ids.set(id, 'a'.repeat(24));

  expect(() => firstCopyOf({ id })).toThrow(UncopyableError);
});

it('copies an ObjectId, whose WeakMap only memoizes its text', () => {
  const texts = new WeakMap<object, string>();
  class ObjectId {
    readonly bytes = Buffer.of(10);
    _bsontype() {}
    getTimestamp() {}
    toHexString() {
      return texts.get(this) ?? this.bytes.toString('hex');
    }
    toJSON() {
      return this.toHexString();
    }
  }

  expect(new Payload([new ObjectId()]).value).toEqual([expect.any(ObjectId)]);
});
