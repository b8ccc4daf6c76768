import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';
import { hasPostgres, type RunningProgram, startPostgres, type TestServer } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { readText, replaceOnce } from '../fresh-application.js';
import { run, startProgram } from '../run.js';
import { buildExample, type Installed, type Instance, killAll, killLeader, startThree } from './example.js';

interface Run {
  readonly dueAt: string;
  readonly outcome: string;
  readonly instance: string | null;
}

/** Tests the applications in `apps/examples`, installed from the tarballs. */
export function describeExamples(installed: () => Installed): void {
  let jobs: string;
  let counter: string;
  let api: string;
  let instances: Instance[] = [];
  beforeAll(async () => {
    [jobs, counter, api] = await Promise.all([
      buildExample('scheduled-jobs', ['raft', 'leader'], installed()),
      buildExample('replicated-counter', ['raft', 'leader'], installed()),
      buildExample('cached-api', ['cache'], installed()),
    ]);
  });
  afterEach(() => killAll(instances));

  it('the scheduled-jobs and replicated-counter examples pass their own tests', async () => {
    await Promise.all([jobs, counter].map((folder) => run(folder, 'npm', 'test')));
  });

  it('the scheduled-jobs example runs its job once per scheduled time, before and after the leader is killed', async () => {
    instances = await startThree(jobs);
    const programs = instances.map(({ program }) => program);
    let runs: readonly Run[] = [];
    const hasDone = async (matches: (run: Run) => boolean): Promise<boolean> => {
      runs = (await (await fetch(`${instances[0]?.url}/reports/runs`)).json()) as Run[];
      return runs.some((run) => run.outcome === 'done' && matches(run));
    };

    // After a stall, the leader may be an instance that has not run the job yet.
    await killLeader(jobs, instances, ({ id }) => hasDone(({ instance }) => instance === id));
    const killedAt = Date.now();
    await untilTrue(() => hasDone(({ dueAt }) => Date.parse(dueAt) > killedAt));

    const times = runs.map(({ dueAt }) => Date.parse(dueAt));
    expect(times).toEqual(times.map((_, index) => (times[0] ?? 0) - index * 2000));
    const done = runs.filter(({ outcome }) => outcome === 'done');
    expect(new Set(done.map(({ instance }) => instance)).size).toBeGreaterThan(1);
    const logged = async (): Promise<string[]> => {
      const logs = await Promise.all(programs.map((program) => program.printed('')));
      return logs.join('').match(/(?<=Wrote the report for )[\d:.T-]+Z/g) ?? [];
    };
    await untilTrue(() => logged().then((all) => done.every(({ dueAt }) => all.includes(dueAt))));
    const all = await logged();
    expect(all).toEqual([...new Set(all)]);
  });

  it('the replicated-counter example keeps its total when the leader is killed, and counts a retried key once', async () => {
    instances = await startThree(counter);
    /** Retries with the same idempotency key until the request succeeds, as the README tells clients to. */
    const send = async (instance: number, init?: RequestInit): Promise<unknown> => {
      let body: unknown;
      await untilTrue(async () => {
        const response = await fetch(`${instances[instance]?.url}/counter`, init);
        body = await response.json();
        return response.ok;
      });
      return body;
    };
    const add = (instance: number, amount: string, key: string): Promise<unknown> =>
      send(instance, { method: 'POST', headers: { 'idempotency-key': key }, body: new URLSearchParams({ amount }) });
    expect(await add(0, '5', 'first')).toMatchObject({ total: 5 });

    await killLeader(counter, instances);

    expect(await send(0)).toEqual({ total: 5 });
    expect(await add(0, '5', 'first')).toEqual({ total: 5, replayed: true });
    expect(await add(1, '2', 'second')).toMatchObject({ total: 7 });
    expect([await send(0), await send(1)]).toEqual([{ total: 7 }, { total: 7 }]);
  });

  (hasPostgres ? describe : describe.skip)('the cached-api example', () => {
    describeCachedApi(() => api);
  });
}

function describeCachedApi(folder: () => string): void {
  let database: TestServer;
  let outside: pg.Pool;
  let program: RunningProgram;
  let url: string;
  beforeAll(async () => {
    database = await startPostgres();
    outside = new pg.Pool({ connectionString: database.url });
    const readmeUrl = 'postgres://postgres:example@127.0.0.1:5432/cached_api';
    writeFileSync(join(folder(), '.env'), replaceOnce(readText(folder(), '.env.example'), readmeUrl, database.url));
    const PORT = String(await freePort());
    url = `http://127.0.0.1:${PORT}`;
    program = startProgram(folder(), process.execPath, ['dist/main.js'], { PORT, DATABASE_URL: database.url });
    await program.printed('successfully started');
    await outside.query(readText(folder(), 'seed.sql'));
  });
  afterAll(async () => {
    try {
      await outside.end();
      await program.end('SIGTERM');
    } finally {
      await database.dispose();
    }
  });
  const get = (path: string, user?: string): Promise<Response> =>
    fetch(url + path, { headers: user === undefined ? {} : { authorization: `Bearer ${user}-token` } });
  const read = async (path: string, user?: string): Promise<unknown> => (await get(path, user)).json();
  const untilHit = (path: string, user?: string): Promise<void> =>
    untilTrue(async () => /; hit/.test((await get(path, user)).headers.get('cache-status') ?? ''));

  it('the cached-api example serves a cache hit, and then a fresh response after another database client has written', async () => {
    await untilHit('/products');
    expect(await read('/products/stock')).toEqual({ total: 15 });

    await outside.query('UPDATE products SET stock = 9 WHERE id = 1');

    expect(await read('/products')).toContainEqual({ id: 1, name: 'kite', stock: 9 });
    expect(await read('/products/stock')).toEqual({ total: 14 });
  });

  it('the cached-api example caches an authenticated route separately for each user, and rejects a revoked token', async () => {
    await untilHit('/orders', 'alice');

    expect(await read('/orders', 'alice')).toEqual([{ id: 1, userId: 1, status: 'paid' }]);
    expect(await read('/orders', 'bob')).toEqual([{ id: 2, userId: 2, status: 'shipped' }]);
    expect((await get('/orders')).status).toBe(401);
    await outside.query("UPDATE users SET token_hash = 'revoked' WHERE name = 'alice'");
    expect((await get('/orders', 'alice')).status).toBe(401);
  });

  it('the cached-api example passes its own tests', async () => {
    // Set DATABASE_URL explicitly, because the developer's environment may point it to another database.
    await run(folder(), 'env', `DATABASE_URL=${database.url}`, 'npm', 'test');
  });
}
