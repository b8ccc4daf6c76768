import { describe, expect, it } from '@jest/globals';

import { productFieldVersions } from '../products/product-details.js';

import { logVersionWithDeliveries } from './log-version.js';
import { optionalFields } from './order-content.js';

/** The fields that were in use before these rules, such as `products.brand` in a fork. */
const exceptions = ['orders.note'];

type Versions = Readonly<Record<string, number>>;

function problemsOf(versions: { orders: Versions; products: Versions }, excepted: readonly string[]): string[] {
  const all = Object.entries(versions).flatMap(([kind, fields]) =>
    Object.entries(fields).map(([field, version]) => ({ kind, name: `${kind}.${field}`, version })),
  );
  const free = Math.max(logVersionWithDeliveries, ...all.map(({ version }) => version)) + 1;
  return all.flatMap(({ kind, name, version }, position) => {
    const isValid =
      Number.isInteger(version) &&
      version > logVersionWithDeliveries &&
      all.every((other) => other.name === name || other.version !== version) &&
      all.slice(0, position).every((earlier) => earlier.kind !== kind || earlier.version < version);
    if (isValid || excepted.includes(name)) return [];
    return (
      `${name} has the log version ${version}. It needs one above ${logVersionWithDeliveries} that no other field has, and above those of the earlier fields of ${kind}. ` +
      `If the field is new, give it ${free}. If a store already uses it, add '${name}' to the exceptions in field-versions.spec.ts. Never renumber such a field, because stored logs contain its version.`
    );
  });
}

describe('the log versions of optional fields', () => {
  it('follow the rules', () => {
    const orders = Object.fromEntries(optionalFields.map(({ field, since }) => [field, since]));

    expect(problemsOf({ orders, products: productFieldVersions }, exceptions)).toEqual([]);
  });

  it.each<[Versions, Versions, string[]]>([
    [{ coupon: 102 }, { brand: 101 }, []],
    [{ coupon: 101, gift: 103 }, { brand: 102 }, []],
    [{ old: 6, coupon: 101 }, {}, []],
    [{ coupon: 4 }, {}, ['orders.coupon']],
    [{}, { note: 100 }, ['products.note']],
    [{ coupon: 101 }, { brand: 101 }, ['orders.coupon', 'products.brand']],
    [{ coupon: 102, gift: 101 }, {}, ['orders.gift']],
    [{ old: 103, coupon: 102 }, {}, ['orders.coupon']],
    [{}, { brand: 102, colour: 101 }, ['products.colour']],
  ])('are checked: with %j in orders and %j in products, the wrong ones are %j', (orders, products, wrong) => {
    const problems = problemsOf({ orders: { note: 3, ...orders }, products }, ['orders.note', 'orders.old']);

    expect(problems.map((problem) => problem.split(' ')[0])).toEqual(wrong);
  });
});
