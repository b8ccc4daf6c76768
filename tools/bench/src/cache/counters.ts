import type pg from 'pg';

const rowCount = 100;

/** Creates the tables `counters_0` to `counters_<count - 1>`. */
export async function createCounterTables(client: pg.Client, count: number): Promise<void> {
  const statements = Array.from(
    { length: count },
    (_, table) => `
      create table counters_${table} (id int primary key, value int not null default 0);
      insert into counters_${table} (id) select generate_series(0, ${rowCount - 1});`,
  );
  await client.query(statements.join(''));
}

/** Updates one row by its primary key. Outside a transaction, the statement commits by itself. */
export async function increment(
  client: pg.Client,
  { table, sequence }: { readonly table: number; readonly sequence: number },
): Promise<void> {
  await client.query(`update counters_${table} set value = value + 1 where id = $1`, [sequence % rowCount]);
}
