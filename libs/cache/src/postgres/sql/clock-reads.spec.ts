import { afterEach, describe, expect, it, jest } from '@jest/globals';

import { clockReadsOf } from './clock-reads.js';
import { statementOf } from './statement.js';
import { tokensOf } from './tokens.js';

const list = (item: string, count: number) => Array(count).fill(item).join();

/** Counts the accesses to tokens, which unlike a duration do not depend on the machine's load. */
function stepsFor(sql: string): number {
  let steps = 0;
  const tokens = new Proxy(tokensOf(sql) ?? [], { get: (target, name) => (steps++, Reflect.get(target, name)) });
  expect(clockReadsOf(tokens, {})).not.toHaveLength(0);
  return steps;
}

afterEach(() => void jest.restoreAllMocks());

describe('the search for reads of the clock', () => {
  it.each<[string, (count: number) => string]>([
    ['a list of clock words', (count) => `select from a where tag in (${list(`'now'`, count)})`],
    ['a list of mixed literals', (count) => `select from a where tag not in (${list(`'today', 1, $1`, count)})`],
    ['a list that ends with a column', (count) => `select from a where tag in (${list(`'now'`, count)}, due)`],
    ['an array', (count) => `select array[${list(`'now'`, count)}]`],
    ['a select list', (count) => `select ${list('$$tomorrow$$', count)}`],
    ['many lists', (count) => `select ${list(`tag in ('now', 'now')`, count)}`],
    ['nested lists', (count) => `select ${`tag in ('now', `.repeat(count)}1${')'.repeat(count)}`],
    ['nested calls of age', (count) => `select ${'age('.repeat(count)}a${')'.repeat(count)}`],
    ['nested calls with two arguments', (count) => `select now(), ${'age('.repeat(count)}a${', b)'.repeat(count)}`],
    ['unclosed calls of age', (count) => `select ${'age('.repeat(count)}`],
  ])('takes linear time for %s', (_, sqlOf) => {
    expect(stepsFor(sqlOf(1000)) / stepsFor(sqlOf(100))).toBeLessThan(11);
  });

  it('does not copy the name of a column for each item of its list', () => {
    const column = 'c'.repeat(1000);
    const sql = `select from a where ${column} in (${list(`'now'`, 1000)})`;
    const copy = jest.spyOn(Buffer, 'from');

    const { clockReads } = statementOf(sql);

    expect(copy.mock.calls.reduce((sum, [text]) => sum + String(text).length, 0)).toBeLessThan(sql.length);
    expect(clockReads).toEqual(Array(1000).fill({ name: 'now', comparedWith: column }));
  });
});
