import { once } from 'node:events';
import { type AddressInfo, createServer, Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { type INestApplicationContext, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Client } from 'pg';
import { LeaderInterval, LeaderJob, LeaderJobs, LeaderModule } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { type SharedLogEngine } from '@quorumkit/leader/internal/testing';
import { postgres } from '@quorumkit/leader/postgres';
import { freePort } from '@quorumkit/leader/testing';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { until } from '../until.js';

@Injectable()
class Work {
  runs = 0;
  finish: (() => void) | undefined;

  @LeaderInterval(100) tick(): void {
    this.runs++;
  }

  @LeaderJob('mail') mail(): Promise<void> {
    return new Promise((resolve) => (this.finish = resolve));
  }
}

(hasPostgres ? describe : describe.skip)('a worker that only runs jobs', () => {
  let server: TestServer;
  let admin: Client;
  let groups = 0;
  const apps: INestApplicationContext[] = [];

  beforeAll(async () => {
    server = await startPostgres();
    admin = new Client(server.url);
    await admin.connect();
  });
  afterEach(async () => {
    await setReadOnly('off');
    await Promise.all(apps.splice(0).map((app) => app.close()));
    jest.restoreAllMocks();
    groups++;
  });
  afterAll(async () => {
    await admin?.end();
    await server?.dispose();
  });

  async function setReadOnly(value: 'on' | 'off'): Promise<void> {
    await admin.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
    await admin.query('SELECT pg_reload_conf()');
    const applied = `SELECT WHERE current_setting('default_transaction_read_only') = $1`;
    await until('the setting applies', async () => (await admin.query(applied, [value])).rowCount === 1);
  }

  async function start(engine: SharedLogEngine = postgres(server.url, { callMs: 20_000 }), deadlineMs = 600_000) {
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    const members = [{ id: `worker-${apps.length}`, url: `http://127.0.0.1:${await freePort()}`, priority: 1 }];
    const group = { name: `jobs-${groups}`, nodeId: members[0]?.id, members, engine, limits: { deadlineMs } };
    @Module({
      imports: [LeaderModule.forRoot({ groups: [group], metrics: false, logger: { log, warn: log, error: log } })],
      providers: [Work],
    })
    class Worker {}
    const app = await NestFactory.createApplicationContext(Worker, { logger: false, abortOnError: false });
    apps.push(app);
    const logged = (pattern: RegExp): string[] => lines.filter((line) => pattern.test(line));
    return { work: app.get(Work), jobs: app.get(LeaderJobs), logged };
  }

  it.each([
    ['postgres', postgres],
    ['etcd', etcd],
  ])('starts and stops without waiting for %s if it hangs', async (scheme, engineAt) => {
    const silent = createServer((socket) => socket.resume().on('error', () => socket.destroy())).unref();
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const { port } = silent.address() as AddressInfo;

    const { logged } = await start(engineAt(`${scheme}://127.0.0.1:${port}`, { callMs: 20_000 }));
    await apps.pop()?.close();
    silent.close();

    expect(logged(/timed out|observer|closed/)).toEqual([]);
  });

  it('starts on a read-only database, logs why once, and runs jobs after the repair', async () => {
    await setReadOnly('on');

    const { work, logged } = await start();
    await until('it logs why', () => logged(/read-only.*jobs do not run/)[0]);
    await setReadOnly('off');

    await until('a job runs', () => work.runs > 0);
    expect(logged(/read-only/)).toHaveLength(1);
  });

  it('gets a definite error, and reconnects with backoff, once the database is read-only', async () => {
    const stream = jest.fn(() => new Socket());
    const { work, jobs } = await start(postgres({ connectionString: server.url, stream }, { callMs: 20_000 }), 3000);
    await until('a job runs', () => work.runs > 0);
    await jobs.pause('mail');
    await setReadOnly('on');

    const scheduled = jobs.schedule('mail', { id: 'one', at: new Date() });

    await expect(scheduled).rejects.toMatchObject({ definite: true, message: expect.stringContaining('read-only') });
    expect(stream.mock.calls.length).toBeLessThan(20);
  });

  it('logs that the database is available again only when it is no longer read-only', async () => {
    const { work, logged } = await start(postgres(server.url, { callMs: 20_000, leaseMs: 3000 }));
    await until('a job runs', () => work.runs > 0);

    await setReadOnly('on');
    // The reason changes after 10 s, by when the member has read its own last write.
    await until('it logs a later reason', () => logged(/is unavailable/)[1]);
    const whileReadOnly = logged(/available to this group again/);
    await setReadOnly('off');

    expect(whileReadOnly).toEqual([]);
    await until('it logs the recovery', () => logged(/available to this group again/)[0]);
  }, 60_000);

  it('shuts down although the database does not accept the outcome of its last run', async () => {
    const { work, jobs, logged } = await start();
    await jobs.schedule('mail', { id: 'one', at: new Date() });
    const finish = await until('the run starts', () => work.finish);
    await setReadOnly('on');

    finish();
    await apps.pop()?.close();

    await until('it logs the lost outcome', () => logged(/no leader recorded that/)[0]);
  });

  it('runs jobs if instrumentation passes a copy of each query to pg', async () => {
    const client = Client.prototype as unknown as { query(config: unknown, ...rest: unknown[]): unknown };
    const original = Reflect.get(client, 'query');
    jest.spyOn(client, 'query').mockImplementation(function (this: unknown, config, ...rest) {
      return original.call(this, typeof config === 'object' ? { ...config } : config, ...rest);
    });

    const { work } = await start();

    await until('a job runs', () => work.runs > 0);
  });

  it('warns if it shares its tables with a leader whose URL selects another schema, and runs jobs with the advised option', async () => {
    const production = await start();
    await until('production runs jobs', () => production.work.runs > 0);
    const url = `${server.url}?schema=staging`;

    const { logged } = await start(postgres(url, { callMs: 20_000, schema: 'quorumkit' }));
    const separate = await start(postgres(url, { callMs: 20_000, schema: 'quorumkit_staging' }));

    await until('it warns', () => logged(/"staging".*"public".*schema: 'quorumkit_staging'/)[0]);
    await until('staging runs jobs', () => separate.work.runs > 0);
    expect(logged(/selects/)).toHaveLength(1);
    expect(separate.logged(/selects|created/)).toEqual([expect.stringContaining('new schema "quorumkit_staging"')]);
  });
});
