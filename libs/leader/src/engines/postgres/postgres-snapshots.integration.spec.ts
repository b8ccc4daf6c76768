import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import type { Mark } from '../../log-store/shared-log.js';
import { parsePostgresAddress } from './postgres-address.js';
import { postgres } from './index.js';
import { LogConnections } from './log-connections.js';
import { PostgresSnapshots } from './postgres-snapshots.js';
import { PostgresTables } from './postgres-tables.js';
import { SharedConnections } from './shared-connections.js';

interface Row {
  readonly name: string;
  readonly state: Buffer;
}

const table = 'public.quorumkit_snapshots';
const markAt = (slot: number): Mark => ({ index: slot * 10, term: 3, slot, after: `s${slot - 1}` });
const stateOf = (letter: string, bytes = 700_001): Buffer => Buffer.alloc(bytes, letter);

(hasPostgres ? describe : describe.skip)('snapshots in PostgreSQL', () => {
  let server: TestServer;
  let connections: LogConnections;
  let snapshots: () => PostgresSnapshots;

  beforeAll(async () => {
    server = await startPostgres();
    const log = postgres(server.url, { schema: 'public', callMs: 30_000 }).open('any');
    await log.open();
    await log.close();
    const options = { address: parsePostgresAddress(server.url), callMs: 30_000, onlyJobs: false };
    connections = new LogConnections(new SharedConnections(options), options);
    snapshots = () => new PostgresSnapshots(connections, new PostgresTables('public'), 'orders');
  });
  afterAll(async () => {
    connections?.close();
    await server?.dispose();
  });

  const rows = (): Promise<readonly Row[]> =>
    connections.reader.transaction(
      async (queries) => (await queries.query<Row>(`SELECT name, state FROM ${table} ORDER BY name`)).rows,
    );

  it('are loaded from a single large value, which releases up to 0.10.0 have stored', async () => {
    const values = ['orders', 10, 3, 1, 's0', stateOf('a')];
    await connections.writer.write({ text: `INSERT INTO ${table} VALUES ($1, $2, $3, $4, $5, $6)`, values });

    expect(await snapshots().load()).toEqual({ mark: markAt(1), state: stateOf('a') });
  });

  it('are stored in several chunks if they are large', async () => {
    await snapshots().save(markAt(2), stateOf('b'));

    expect(await snapshots().load()).toEqual({ mark: markAt(2), state: stateOf('b') });
    expect(await rows()).toHaveLength(1 + 3);
  });

  it('are cleaned up on each save, which deletes the chunk rows left by an unfinished save but never those of a newer snapshot', async () => {
    await connections.writer.transaction((queries) =>
      queries.query(
        `INSERT INTO ${table} VALUES ('orders/died/000000000000', 0, 0, 3, '', 'x'), ('orders-2', 1, 1, 1, '', 'x')`,
      ),
    );

    await snapshots().save(markAt(4), stateOf('c'));
    await snapshots().save(markAt(3), stateOf('d'));

    expect(await snapshots().load()).toEqual({ mark: markAt(4), state: stateOf('c') });
    expect((await rows()).filter(({ name }) => !name.startsWith('orders/'))).toHaveLength(2);
    expect(await rows()).toHaveLength(2 + 3);
  });

  it('fail to load with an explanation if a chunk is permanently missing', async () => {
    await connections.writer.transaction((queries) =>
      queries.query(`DELETE FROM ${table} WHERE name LIKE 'orders/%/000000262144'`),
    );

    await expect(snapshots().load()).rejects.toThrow('Pieces of the snapshot of the first 40 entries are missing');
  });

  it('leave no chunk behind when a small one replaces a large one', async () => {
    await snapshots().save(markAt(5), stateOf('e', 10));

    expect(await snapshots().load()).toEqual({ mark: markAt(5), state: stateOf('e', 10) });
    expect((await rows()).map(({ name }) => name)).toEqual(['orders', 'orders-2']);
  });
});
