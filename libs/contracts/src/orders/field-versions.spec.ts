import { describe, expect, it } from '@jest/globals';

import { logVersions, logVersionWithDeliveries } from './log-version.js';

/** The fields that were in use before these rules, such as `products.brand` in a fork. */
const exceptions = ['orders.note'];

type Table = typeof logVersions;
type Versions = Table['commands'];

const rowsOf = (table: Partial<Table>) =>
  Object.entries(table).flatMap(([kind, versions]) =>
    Object.entries(versions).map(([name, version]) => ({ kind, name: `${kind}.${name}`, version })),
  );

const nextFree = (table: Table) => Math.max(...rowsOf(table).map(({ version }) => version)) + 1;

const mergeAdvice =
  'After a merge, renumber what the merge brought, as "Log versions in a fork" in docs/contributing/extending.md describes.';

function fieldProblemsOf(table: Table, excepted: readonly string[]): string[] {
  const fields = rowsOf({ orders: table.orders, products: table.products });
  return fields.flatMap(({ kind, name, version }, position) => {
    const isValid =
      Number.isInteger(version) &&
      version > logVersionWithDeliveries &&
      fields.every((other) => other.name === name || other.version !== version) &&
      fields.slice(0, position).every((earlier) => earlier.kind !== kind || earlier.version < version);
    if (isValid || excepted.includes(name)) return [];
    return (
      `${name} has the log version ${version}. It needs one above ${logVersionWithDeliveries} that no other field has, and above those of the earlier fields of ${kind}. ` +
      `If the field is new, give it ${nextFree(table)}. ${mergeAdvice} If a store used the field before these rules, add '${name}' to the exceptions in field-versions.spec.ts. Never renumber a field that a store uses, because stored logs contain its version.`
    );
  });
}

/** These commands are older than the rules, so stored logs may share their numbers with the excepted fields. */
const oldCommands = ['commands.sales', 'commands.costs', 'commands.corrections', 'commands.deliveries'];

/** A new command has no exceptions, because either it or the other owner of its number can still be renumbered. */
function commandProblemsOf(table: Table): string[] {
  const newCommands = rowsOf({ commands: table.commands }).filter(({ name }) => !oldCommands.includes(name));
  return newCommands.flatMap(({ name, version }) => {
    const other = rowsOf(table).find((row) => row.name !== name && row.version === version);
    if (other === undefined && Number.isInteger(version) && version > logVersionWithDeliveries) return [];
    return (
      `${name} has the log version ${version}${other === undefined ? '' : `, and so has ${other.name}`}. It needs one above ${logVersionWithDeliveries} that no field and no other command has. ` +
      `Give ${nextFree(table)} to what no store uses yet. ${mergeAdvice}`
    );
  });
}

const problemsOf = (table: Table, excepted: readonly string[]) => [
  ...commandProblemsOf(table),
  ...fieldProblemsOf(table, excepted),
];

describe('the log versions of commands and optional fields', () => {
  const released = { sales: 2, costs: 4, corrections: 5, deliveries: 100 };

  function wrongIn({ commands, orders, products = {} }: Partial<Table>): (string | undefined)[] {
    const table = { commands: { ...released, ...commands }, orders: { note: 3, ...orders }, products };
    return problemsOf(table, ['orders.note', 'orders.old']).map((problem) => problem.split(' ')[0]);
  }

  it('follow the rules', () => {
    expect(problemsOf(logVersions, exceptions)).toEqual([]);
  });

  it('keep the numbers that stored logs contain', () => {
    expect(logVersions).toMatchObject({ commands: released, orders: { note: 3 } });
  });

  it.each<[Versions, Versions, string[]]>([
    [{ coupon: 102 }, { brand: 101 }, []],
    [{ coupon: 101, gift: 103 }, { brand: 102 }, []],
    [{ old: 6, coupon: 101 }, {}, []],
    [{ old: 4 }, {}, []],
    [{ coupon: 4 }, {}, ['orders.coupon']],
    [{}, { note: 100 }, ['products.note']],
    [{ coupon: 101 }, { brand: 101 }, ['orders.coupon', 'products.brand']],
    [{ coupon: 102, gift: 101 }, {}, ['orders.gift']],
    [{ old: 103, coupon: 102 }, {}, ['orders.coupon']],
    [{}, { brand: 102, colour: 101 }, ['products.colour']],
  ])('are checked: with %j in orders and %j in products, the wrong ones are %j', (orders, products, wrong) => {
    expect(wrongIn({ orders, products })).toEqual(wrong);
  });

  it.each<[Partial<Table>, string[]]>([
    [{ commands: { refunds: 102 }, products: { brand: 101 } }, []],
    [{ commands: { refunds: 101 }, orders: { coupon: 102 } }, []],
    [{ commands: { refunds: 101 }, products: { brand: 101 } }, ['commands.refunds']],
    [{ commands: { refunds: 101 }, orders: { coupon: 101 } }, ['commands.refunds']],
    [{ commands: { refunds: 101 }, orders: { old: 101 } }, ['commands.refunds']],
    [{ commands: { refunds: 101, returns: 101 } }, ['commands.refunds', 'commands.returns']],
    [{ commands: { refunds: 6 } }, ['commands.refunds']],
  ])('are checked for new commands: with %j, the wrong ones are %j', (additions, wrong) => {
    expect(wrongIn(additions)).toEqual(wrong);
  });
});
