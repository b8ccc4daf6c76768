import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { sendBatch } from './statement-batch.js';

(hasPostgres ? describe : describe.skip)('sendBatch [needs a POSIX shell]', () => {
  let server: TestServer;
  let client: Client;
  beforeAll(async () => {
    server = await startPostgres();
    client = new Client({ connectionString: server.url });
    await client.connect();
    const query = client.query.bind(client);
    client.query = ((batch: object) => query({ ...batch } as never)) as never;
  }, 60_000);
  afterAll(async () => {
    await client?.end();
    await server?.dispose();
  });

  it('returns each result if instrumentation passes a copy of the query to pg', async () => {
    const results = await sendBatch(client, [{ text: 'SELECT 1 AS one' }, { text: 'SELECT $1 AS two', values: [2] }]);

    expect(results.map(({ rows }) => rows)).toEqual([[{ one: 1 }], [{ two: '2' }]]);
  });

  it("rejects with the server's error if instrumentation passes a copy of the query to pg", async () => {
    await expect(sendBatch(client, [{ text: 'SELECT 1 / 0' }])).rejects.toThrow('division by zero');
  });
});
