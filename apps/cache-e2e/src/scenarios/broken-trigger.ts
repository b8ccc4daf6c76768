import { deepStrictEqual, doesNotReject } from 'node:assert';

import { schemaWindow, type Instance, type TestBed } from '../test-bed.js';
import { expectFreshAfter, type PlantedBug, type Scenario } from './scenario.js';

const changeLog = 'postgres/sql/change-log.js';

/** Requires that a write succeeds, that no request is a hit, and that the reason is logged once. */
async function expectNotFollowing(bed: TestBed, { get }: Instance, reason: RegExp): Promise<void> {
  for (const _ of [1, 2]) deepStrictEqual((await get('price')).isHit, false);
  await doesNotReject(bed.sql('update toys set price = 12'));
  deepStrictEqual((await get('price')).value, 12);
  deepStrictEqual(
    bed.logged(/Cannot follow/).map((line) => reason.test(line) || line),
    [true],
  );
}

/** Creates a test case in which the superuser runs `damage`, after which the trigger cannot log writes. */
function brokenTrigger(title: string, damage: string, reason: RegExp, ...bugs: PlantedBug[]): Scenario {
  return {
    title,
    bugs,
    async run(bed) {
      await bed.sql(bed.build.installSql({ tables: 'all' }));
      const instance = await bed.start({ install: false });
      await instance.warm('price');

      await bed.sql(damage, 'test').then(schemaWindow);

      await expectNotFollowing(bed, instance, reason);
    },
  };
}

export const brokenTriggerScenarios: readonly Scenario[] = [
  brokenTrigger(
    'a function that the trigger calls is replaced',
    `create or replace function pg_catalog.pg_stat_get_xact_tuples_updated(oid) returns bigint
      language sql as 'select 0::bigint'`,
    /not executable: pg_stat_get_xact_tuples_updated\./,
    ['postgres/sql/catalog-queries.js', 'proname = any(${calledByTrigger})', 'false'],
  ),
  brokenTrigger(
    'a built-in row counter changes its meaning',
    `alter function pg_catalog.pg_stat_get_xact_tuples_updated rename to gone;
    create function pg_catalog.pg_stat_get_xact_tuples_updated(oid) returns bigint
      language internal as 'pg_stat_get_vacuum_count'`,
    /row counters/,
    [changeLog, '>= counted + 3', '>= 0'],
    [changeLog, 'discard plans;', ''],
  ),
  brokenTrigger(
    'the trigger may not call a function that it needs to log a write',
    'revoke execute on function pg_catalog.left(text, int) from public',
    /not executable: left\./,
  ),
  brokenTrigger(
    'the function of the trigger is replaced',
    `create or replace function quorumkit_cache.log_change() returns trigger language plpgsql as 'begin return null; end'`,
    /did not log a test write/,
    [changeLog, 'if not found then', 'if false then'],
  ),
  {
    title: 'a function that the trigger calls is missing for a while',
    async run(bed) {
      const instance = await bed.start();
      const rename = (from: string, to: string): Promise<unknown> =>
        bed.sql(`alter function pg_catalog.${from} rename to ${to}`, 'test');
      const renameAndWrite = async (): Promise<void> => {
        await rename('pg_stat_get_xact_tuples_inserted', 'gone');
        await doesNotReject(bed.sql('update toys set price = 11'));
      };

      await expectFreshAfter(instance, 'price', renameAndWrite, 11);
      await schemaWindow();
      await expectNotFollowing(bed, instance, /not executable: pg_stat_get_xact_tuples_inserted\./);

      await rename('gone', 'pg_stat_get_xact_tuples_inserted');
      await expectFreshAfter(instance, 'price', () => bed.sql('update toys set price = 13'), 13);
    },
    bugs: [
      [changeLog, 'when others then null', 'when division_by_zero then null'],
      [changeLog, 'if unusable is not null', 'if false'],
    ],
  },
];
