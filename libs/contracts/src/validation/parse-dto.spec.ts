import { describe, expect, it } from '@jest/globals';
import { IsDivisibleBy, IsString } from 'class-validator';
import * as fc from 'fast-check';

import { CatalogAudit } from '../audit/catalog-audit.js';
import { OrderAudit } from '../audit/order-audit.js';
import { DebitBatch, DebitResults } from '../debits/debit.js';
import { OrdersPage } from '../orders/order-view.js';
import { OrderPlacedAnswer, PlaceOrderBody } from '../orders/place-order.js';
import { ProductList } from '../products/product-view.js';
import { StockView } from '../products/stock-view.js';

import { buildMessage } from './build-message.js';
import { fieldProblemsMax, parseDto, parseWithClassValidator } from './parse-dto.js';
import type { MessageClass } from './property-spec.js';
import { IntegerProperty, ListProperty } from './property.js';

const valid: readonly [MessageClass, object][] = [
  [PlaceOrderBody, { name: 'tux', quantity: 3 }],
  [OrderPlacedAnswer, { data: { order_number: 0 } }],
  [ProductList, { data: [{ name: 'tux', price: 25.99, quantity: 100 }] }],
  [StockView, { name: 'tux', priceCents: 2599, quantity: 0, epoch: 4, sequence: 9 }],
  [OrdersPage, { orders: [{ number: 0, name: 'tux', quantity: 3 }], commitIndex: 4, appliedIndex: 4, more: false }],
  [DebitBatch, { term: 1, settledThrough: 0, debits: [{ intent: 1, name: 'tux', quantity: 3 }] }],
  [DebitResults, { results: [{ intent: 1, outcome: 'sold', costCents: 7797 }] }],
  [
    OrderAudit,
    {
      replica: 'order-1',
      role: 'leader',
      term: 3,
      leader: null,
      lastLogIndex: 9,
      commitIndex: 9,
      appliedIndex: 9,
      orders: 1,
      openIntents: 0,
      settledThrough: 4,
      hash: 'ab',
      soldDigest: '00000000000000ff',
      soldByProduct: [{ name: 'tux', quantity: 3 }],
    },
  ],
  [
    CatalogAudit,
    {
      epoch: 1,
      sequence: 2,
      products: [{ name: 'tux', initial: 100, restocked: 0, sold: 3, current: 97 }],
      soldDebits: 1,
      soldDigest: '00000000000000ff',
    },
  ],
];

describe('parseDto', () => {
  it.each(valid.map(([type, value]) => [type.name, type, value] as const))(
    'parses a valid %s into an instance of its class',
    (_name, type, value) => {
      const parsed = parseDto(type, value);

      expect(parsed).toEqual({ ok: true, value });
      expect(parsed.ok && parsed.value).toBeInstanceOf(type);
    },
  );

  it.each([
    ['0', 0],
    ['-5', -5],
    ['1.5', 1.5],
    ['2^53 + 1', 2 ** 53 + 1],
    ['infinity', JSON.parse('1e400')],
    ['true', true],
    ['[1]', [1]],
    ['"5"', '5'],
    ['-0', JSON.parse('-0')],
    ['null', null],
    ['an object', {}],
    ['100001', 100_001],
  ])('rejects an order quantity that is not a whole number from 1 to 100,000: %s', (_label, quantity) => {
    const parsed = parseDto(PlaceOrderBody, { name: 'tux', quantity });

    expect(parsed).toEqual({
      ok: false,
      problems: [{ pointer: '/quantity', detail: 'must be a whole number from 1 to 100000' }],
    });
  });

  it.each([['1.0'], ['1e0'], ['10e-1'], ['1']])(
    'accepts a whole-number quantity in any JSON notation: %s is parsed as 1',
    (text) => {
      const parsed = parseDto(PlaceOrderBody, JSON.parse(`{"name":"tux","quantity":${text}}`));

      expect(parsed).toEqual({ ok: true, value: { name: 'tux', quantity: 1 } });
    },
  );

  it('lists every problem, including unknown and missing properties', () => {
    const parsed = parseDto(PlaceOrderBody, { name: ' tux', 'a/b~c': 1 });

    expect(parsed.ok ? [] : parsed.problems.map(({ pointer }) => pointer)).toEqual(['/a~1b~0c', '/name', '/quantity']);
  });

  it('reports the JSON pointer of a problem in a nested object', () => {
    const parsed = parseDto(DebitBatch, {
      term: 1,
      settledThrough: 0,
      debits: [{ intent: 1, name: 'tux', quantity: 1, x: 1 }, 7],
    });

    expect(parsed).toEqual({
      ok: false,
      problems: [
        { pointer: '/debits/0/x', detail: 'is not a property of this message' },
        { pointer: '/debits/1', detail: 'must be an object' },
      ],
    });
  });

  it.each([
    ['a list', []],
    ['a string', 'x'],
    ['null', null],
    ['undefined', undefined],
    ['a date', new Date()],
    ['a map', new Map()],
  ])('rejects %s where an object is expected', (_label, value) => {
    const parsed = parseDto(PlaceOrderBody, value);

    expect(parsed).toEqual({ ok: false, problems: [{ pointer: '', detail: 'must be a JSON object' }] });
  });

  it.each([['__proto__'], ['constructor'], ['prototype']])(
    'rejects, at any depth, a property name that could cause prototype pollution: %s',
    (name) => {
      const flat = parseDto(PlaceOrderBody, JSON.parse(`{"name":"tux","quantity":1,"${name}":{"quantity":2}}`));
      const nested = parseDto(DebitBatch, JSON.parse(`{"term":1,"settledThrough":0,"debits":[{"${name}":1}]}`));

      expect(flat).toEqual({
        ok: false,
        problems: [{ pointer: `/${name}`, detail: 'is a forbidden property name' }],
      });
      expect(nested).toEqual({
        ok: false,
        problems: [{ pointer: `/debits/0/${name}`, detail: 'is a forbidden property name' }],
      });
    },
  );

  it.each([
    ['lists', '['.repeat(100_000) + ']'.repeat(100_000)],
    ['objects', '{"a":'.repeat(100_000) + '1' + '}'.repeat(100_000)],
  ])('enforces its nesting limit without a stack overflow, even for %s nested 100,000 levels deep', (_label, text) => {
    const parsed = parseDto(PlaceOrderBody, { name: 'tux', quantity: JSON.parse(text) as unknown });

    expect(parsed).toEqual({
      ok: false,
      problems: [{ pointer: '', detail: 'must not be nested deeper than 16 levels' }],
    });
  });

  it('limits the number of validation errors that it lists', () => {
    const debits = Array.from({ length: 500 }, () => 1);

    const parsed = parseDto(DebitBatch, { term: 1, settledThrough: 0, debits });

    expect(parsed.ok ? [] : parsed.problems).toHaveLength(fieldProblemsMax);
  });

  it('rejects a list that is longer than allowed', () => {
    const debits = Array.from({ length: 4097 }, (_, intent) => ({ intent: intent + 1, name: 'tux', quantity: 1 }));

    const parsed = parseDto(DebitBatch, { term: 1, settledThrough: 0, debits });

    expect(parsed).toEqual({
      ok: false,
      problems: [{ pointer: '/debits', detail: 'must be a list of at most 4096 objects' }],
    });
  });

  it('normalizes product names to NFC', () => {
    const parsed = parseDto(PlaceOrderBody, { name: 'poupe\u0301e', quantity: 1 });

    expect(parsed).toEqual({ ok: true, value: { name: 'poupée', quantity: 1 } });
  });

  it('validates a class that has only class-validator decorators by those rules', () => {
    class Plain {
      @IsString()
      word!: string;
    }

    expect(parseDto(Plain, { word: 'x' })).toEqual({ ok: true, value: { word: 'x' } });
    expect(parseDto(Plain, { word: 1 }).ok).toBe(false);
    expect(parseDto(Plain, { word: 'x', other: 1 }).ok).toBe(false);
  });

  it('accepts on its fast path exactly the inputs that class-validator accepts', async () => {
    const scenario = fc
      .constantFrom(...valid)
      .chain(([type, value]) => fc.record({ type: fc.constant(type), value: mutated(value), again: fc.boolean() }));

    await fc.assert(
      fc.property(scenario, ({ type, value }) => {
        const fast = buildMessage(type, value);
        const thorough = parseWithClassValidator(type, value);

        expect(fast !== undefined).toBe(thorough.ok);
        if (thorough.ok) expect(thorough.value).toEqual(fast);
      }),
      { numRuns: 3000 },
    );
  });
});

/** Returns the value with one property replaced by arbitrary input, removed, or joined by an unknown property. */
function mutated(value: object): fc.Arbitrary<unknown> {
  const odd = fc.oneof(
    fc.constantFrom<unknown>(
      null,
      true,
      false,
      '',
      '5',
      'tux',
      ' tux',
      'sold',
      0,
      -0,
      1,
      -1,
      1.5,
      2 ** 53,
      [],
      {},
      [[]],
      [{}],
      { data: {} },
    ),
    fc.jsonValue({ maxDepth: 2 }) as fc.Arbitrary<unknown>,
  );
  return fc
    .record({ path: fc.constantFrom(...pathsOf(value)), odd, how: fc.constantFrom('replace', 'remove', 'add', 'keep') })
    .map(({ path, odd: replacement, how }) =>
      mutate(structuredClone(value) as Record<string, unknown>, path, how, replacement),
    );
}

function mutate(value: Record<string, unknown>, path: readonly string[], how: string, replacement: unknown): unknown {
  let parent: Record<string, unknown> = value;
  for (const step of path.slice(0, -1)) parent = parent[step] as Record<string, unknown>;
  const last = path.at(-1) ?? '';
  if (how === 'replace') parent[last] = replacement;
  if (how === 'remove') {
    if (Array.isArray(parent)) parent.splice(Number(last), 1);
    else delete parent[last];
  }
  if (how === 'add') {
    if (Array.isArray(parent)) parent.push(replacement);
    else parent['unknown'] = replacement;
  }
  return value;
}

function pathsOf(value: unknown, parent: readonly string[] = []): string[][] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, child]) => [[...parent, name], ...pathsOf(child, [...parent, name])]);
}

describe('a DTO that combines this library’s decorators with a class-validator decorator', () => {
  class Item {
    @IntegerProperty()
    @IsDivisibleBy(2)
    count!: number;
  }
  class Basket {
    @ListProperty(Item, { countMax: 2 })
    items!: Item[];
  }

  it('is also validated by the class-validator decorator, even when nested in another DTO', () => {
    expect([2, 3].map((count) => parseDto(Item, { count }).ok)).toEqual([true, false]);
    expect([2, 3].map((count) => parseDto(Basket, { items: [{ count }] }).ok)).toEqual([true, false]);
  });
});
