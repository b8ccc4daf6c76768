import { describe, expect, it } from '@jest/globals';

import { qualifiedName } from '../catalog.js';
import { statementOf } from './statement.js';

function relationsOf(sql: string) {
  const { relations, localNames } = statementOf(sql);
  return relations.map(qualifiedName).filter((name) => !localNames.has(name));
}

describe('the analysis of an SQL statement', () => {
  it.each([
    ['select localtimestamp(0)', 'now'],
    ['select pg_catalog.now(), age(a), age(least(a, b)), age((array[a, b])[1])', 'now age age age'],
    ['select age(a, b), age(least(a, b), c), age from t', ''],
    ['select age(current_date, a), age(now(), a)', 'now now'],
    [`select from a where ends > 'Tomorrow 12:00'`, 'now'],
    [
      `select E'now', $$now$$, ' today ', '8:00 pm today CET', 'today Europe/Rome', '[today,)'`,
      'now now now now now now',
    ],
    [`select a.current_date, "current_time", 'nowhere', 'now playing', 'Get it now', 'Now!' from a`, ''],
    [`select from a where b like 'today%' and c->>'now' = 'x'`, ''],
    [`select from a where b like 'today'::date::text`, 'now'],
    [`select from a join b on (a.id = b.id) where a.list = 'today' or 'now' <> "Tag" order by 1`, 'list? Tag?'],
    [`select from a where (list not in ('inbox', 'today', 'tomorrow'))`, 'list? list?'],
    [`select from a where list = 'today'::date::text or list = date 'today' or date 'today' = list`, 'now now now'],
    [`select from a where due at time zone zone = 'today' or due + days = 'today' or x::list = 'now'`, 'now now now'],
    [`select from a where 'today' = list::date or 'today' = list(x) or (a.x).list = 'today'`, 'now now now'],
    [`select from a where list in ('today', due) or f(list, 'today')`, 'now now'],
    [`select from a where list in ('now', 1) or tag in ($1, 'now') or 'now' in ('now')`, 'list? tag? now now'],
    [`select from a where list in (due, 'now') or list in ('now', 'now'::date) or list in ('now',)`, 'now now now now'],
    ['select age(age(a, b)), age(age(a), b), age((a, b)), age(a[1], b)', 'age age age'],
    [`select from (select due as list from a) b where list = 'today'`, 'now'],
    [`select from a b (list) where list = 'today'`, 'now'],
    [`select from a, unnest(dates) list where list = 'today'`, 'now'],
    [`with b as (select due list from a) select from b where list = 'today'`, 'now'],
  ])('finds where %s reads the clock, or which column decides that', (sql, expected) => {
    const reads = statementOf(sql).clockReads.map(({ name, comparedWith }) =>
      comparedWith ? `${comparedWith}?` : name,
    );

    expect(reads.join(' ')).toBe(expected);
  });

  it.each([
    ['start transaction isolation level repeatable read, read only; select f()', true],
    ['begin read write', false],
    ['begin; select f(); set transaction read only', false],
  ])('detects whether %s runs in a read-only transaction', (sql, expected) => {
    expect(statementOf(sql).isReadOnly).toBe(expected);
  });

  it.each([
    ['select id, comments from Toys', 'toys'],
    ['select * from "Toys", shop . "a ""b"""', 'Toys shop.a "b"'],
    ['select * from db.shop.toys t left join users u on u.id = t.owner, tags', 'shop.toys users tags'],
    ['select * from ((a join b using (id)) cross join only (c)), only d', 'a b c d'],
    ['select (select 1 from a), x from b where y in (table c) and exists (select from d) order by e, f', 'a b c d'],
    ['select * from a, lateral (select x, y from b) l, lateral f(x), unnest(y) with ordinality u (v, n), c', 'a b c'],
    ['select * from a join b on a.order = b.where and b.x = any(array[p, q]), c', 'a b c'],
    ['select * from a join b on b.at = a.at::timestamp with time zone, c', 'a b c'],
    ['with x as (table a), y (n) as materialized (table b) select * from x, y, c', 'a b c'],
    ['with recursive x as not materialized (table a union table x) table x', 'a'],
    ['select * from (with x as (table a) table x) s, (values (1, p), (2, q)) v, b', 'a b'],
    ['(select 1 from a) union all (select p, q from b) except table c', 'a b c'],
    ['select extract(year from p), trim(both from q), substring(r from (select 1 from a)) from b', 'a b'],
    ['select p is distinct from q, r is not distinct from s, 1 distinct from a', 'a'],
    ['select 1 as from, 2 as where from a', 'a'],
    ['select * from values, a set, b', 'values a b'],
    ['select 1from a; select 1e5from b; select 1.from c', 'a b c'],
    [`select 'from x', 'it''s', E'\\' from y', '\\' from a`, 'a'],
    ['select $1, $$ from x $$, $t$ $$ from y $t$, a$b from a', 'a'],
    ['select 1 -- from x\n+/* /* from y */ from z */2 from a', 'a'],
    ['select * from Äpfel', 'Äpfel'],
    ['insert into a (p, q) select p, q from b on conflict do nothing', 'a b'],
    ['update a set p = 1, q = 2 from b returning p, q', 'a b'],
    ['delete from a using b, c', 'a b c'],
  ])('finds the tables and views used by %s', (sql, expected) => {
    expect(relationsOf(sql).join(' ')).toBe(expected);
  });

  it.each([
    ['select 1', 'read'],
    ['select t.update, "delete" from t', 'read'],
    ['select * from a for update', 'write'],
    ['select * into b from a', 'write'],
    ['with gone as (delete from a returning *) table gone', 'write'],
    ['set local role x; table a; update a set p = 1', 'write'],
    ['BEGIN; SET x = 1; SAVEPOINT s; SHOW x;', 'neutral'],
    ['', 'neutral'],
    ['call work()', 'unknown'],
    ['execute prepared_earlier', 'unknown'],
    ['fetch all from c', 'unknown'],
    [`set transaction snapshot '1'`, 'unknown'],
    ['table U&"\\0061"', 'unknown'],
    [`select 'unterminated`, 'unknown'],
    ['select 1 /* unterminated', 'unknown'],
    ['select 1)) from a', 'unknown'],
    [`select ${'f'.repeat(64)}()`, 'unknown'],
  ])('classifies %j as %s', (sql, kind) => {
    expect(statementOf(sql).kind).toBe(kind);
  });

  it.each([
    ['begin', true],
    ['/* orm */ START TRANSACTION ISOLATION LEVEL SERIALIZABLE', true],
    ['commit and chain', true],
    ['commit and no chain', false],
    ['begin; update a set p = 1; end', false],
    ['rollback', false],
    [`prepare transaction 'x'`, false],
    ['rollback to savepoint s', undefined],
    ['select case when p then 1 end from a', undefined],
  ])('detects whether %j leaves a transaction open: %s', (sql, isOpen) => {
    expect(statementOf(sql).leavesTransactionOpen).toBe(isOpen);
  });

  it('finds everything that may run a function: explicit calls, operators, and references such as t.h', () => {
    const { calls, attributes } = statementOf('select shop.f(1), "G" (2), t.h, (t).i from j() t where p <=> q');

    expect([[...calls], [...attributes]]).toEqual([
      ['f', 'G', 'j', '<=>'],
      ['h', 'i'],
    ]);
  });

  it('analyses a statement of up to 256 KiB, and classifies a longer one as unknown', () => {
    const text = `select E'${'x'.repeat(128 * 1024)}' from ${'('.repeat(60_000)}a${')'.repeat(60_000)}`;

    expect([relationsOf(text), statementOf(text + text).kind]).toEqual([['a'], 'unknown']);
  });
});
