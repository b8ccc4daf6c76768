import type pg from 'pg';
import { hasPostgres } from '@toystore/harness';
import { machineConditions, withoutPostgres } from '../harness/conditions.js';
import { median, medianAndRange, ratiosByRound } from '../harness/figures.js';
import { interleavedRounds } from '../harness/interleaved-rounds.js';
import type { Measurement } from '../harness/measurement.js';
import { PrivateDatabase } from '../harness/private-database.js';
import { steps } from '../harness/progress.js';
import { ratioGoal } from '../harness/ratio-goal.js';
import { createCounterTables, increment } from './counters.js';
import { meanMicros } from './mean-micros.js';

const title = 'Writes';
const roundSeconds = 0.1;
const warmUpSeconds = 1;
const bulkRowCount = 5_000;
/** The name suffixes of the tables with and without the cache's triggers. */
const tables = { watched: 0, unwatched: 1 } as const;
const watchedNames = ['counters', 'bulk', 'audit'].map((name) => `${name}_${tables.watched}`);

interface Write {
  readonly name: string;
  readonly synchronousCommit: 'on' | 'off';
  readonly ratioMax: number;
  readonly run: (client: pg.Client, target: { readonly table: number; readonly sequence: number }) => Promise<unknown>;
}

const writes: readonly Write[] = [
  { name: 'one row', synchronousCommit: 'on', ratioMax: 1.25, run: increment },
  { name: 'one row, synchronous_commit = off', synchronousCommit: 'off', ratioMax: 1.25, run: increment },
  {
    name: `${bulkRowCount} rows with an audit trigger`,
    synchronousCommit: 'on',
    ratioMax: 1.6,
    run: (client, { table }) => client.query(`update bulk_${table} set value = value + 1`),
  },
];

interface WriteSeries {
  readonly write: Write;
  readonly watched: readonly number[];
  readonly unwatched: readonly number[];
  readonly ratios: readonly number[];
}

/** Measures an `UPDATE` of two identical sets of tables, of which one has the triggers of `followPostgres`. */
export async function benchFollowWrites({ rounds = 30 } = {}): Promise<Measurement> {
  if (!hasPostgres) return withoutPostgres(title);
  return PrivateDatabase.during(async (database) => {
    const client = await database.connect();
    await createCounterTables(client, 2);
    await client.query(Object.values(tables).map(auditedTableSql).join(''));
    await database.startApplication('cache/trigger-server.js', { PLATFORM: 'Fastify', TABLES: watchedNames.join(',') });
    await expectWatchedTables(client);
    const series: WriteSeries[] = [];
    for (const write of steps('kind of write', writes)) series.push(await measure(client, write, rounds));
    return {
      title,
      conditions:
        `UPDATE in autocommit mode, over one connection; ${rounds} interleaved rounds of ${roundSeconds} s. ` +
        (await machineConditions(client)),
      columns: ['', "µs without the cache's triggers", 'µs with them', 'ratio: median (minimum–maximum)'],
      rows: series.map(({ write, watched, unwatched, ratios }) => [
        write.name,
        median(unwatched).toFixed(0),
        median(watched).toFixed(0),
        medianAndRange(ratios, 2),
      ]),
      goals: series.map(({ write, ratios }) =>
        ratioGoal(write.name, ratios, { kind: 'at most', ratio: write.ratioMax }),
      ),
    };
  });
}

/** The row trigger runs one `INSERT` for each updated row, and each of them fires the cache's statement trigger. */
function auditedTableSql(table: number): string {
  return `
    create table bulk_${table} as select id, 0 as value from generate_series(1, ${bulkRowCount}) id;
    create table audit_${table} (id int);
    create function record_${table}() returns trigger language plpgsql as
      'begin insert into audit_${table} values (new.id); return null; end';
    create trigger record after update on bulk_${table} for each row execute function record_${table}();`;
}

async function expectWatchedTables(client: pg.Client): Promise<void> {
  const { rowCount } = await client.query("select distinct tgrelid from pg_trigger where tgname ~ '^quorumkit_cache'");
  if (rowCount !== watchedNames.length)
    throw new Error(`Expected the cache's triggers on ${watchedNames.length} tables, but ${rowCount} have them.`);
}

async function measure(client: pg.Client, write: Write, rounds: number): Promise<WriteSeries> {
  await client.query(`set synchronous_commit = ${write.synchronousCommit}`);
  const time = (count: number, seconds: number, step?: string): Promise<number[][]> =>
    interleavedRounds(
      [tables.watched, tables.unwatched],
      count,
      (table) => meanMicros(seconds, (sequence) => write.run(client, { table, sequence })),
      step,
    );
  await time(1, warmUpSeconds, 'warm-up round');
  const [watched = [], unwatched = []] = await time(rounds, roundSeconds);
  return { write, watched, unwatched, ratios: ratiosByRound(watched, { to: unwatched }) };
}
