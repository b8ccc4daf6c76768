import { afterAll, beforeAll, jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { Client } from 'pg';
import { startPostgres, type TestServer, until } from '@toystore/harness';
import { postgres } from '../../src/engines/postgres/index.js';
import type { JobRun } from '../../src/jobs/job-views.js';
import { LeaderJob } from '../../src/jobs/nest/leader-job.decorator.js';
import { LeaderJobs } from '../../src/jobs/nest/leader-jobs.js';
import { RequestInbox } from '../../src/jobs/requests/request-inbox.js';
import { LeaderGroups } from '../../src/nest/hosting/leader-groups.js';
import type { SoleGroupOptions } from '../../src/nest/leader-module-options.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import { freePort } from '../../src/testing/free-port.js';
import { afterTest } from '../after-test.js';

export const now = () => new Date();
export const nextWeek = new Date(Date.now() + 7 * 86_400_000);
export let server: TestServer;
let databases = 0;

export async function clientOf(url: string, ...statements: string[]): Promise<Client> {
  const client = new Client(url).on('error', () => undefined);
  await client.connect();
  afterTest(() => client.end());
  for (const statement of statements) await client.query(statement);
  return client;
}

export async function newDatabase(options = ''): Promise<string> {
  const url = new URL(server.url);
  url.pathname = `shop${++databases}`;
  await clientOf(server.url, `CREATE DATABASE shop${databases} ${options}`);
  return url.href;
}

export const asRole = (url: string, username: string): string => Object.assign(new URL(url), { username }).href;

export async function start(url: string | undefined, options: Partial<SoleGroupOptions> = {}, module?: object) {
  const [runs, lines] = [[] as string[], [] as string[]];
  class Mail {
    @LeaderJob('mail', { concurrency: 50 })
    send({ id, data }: JobRun): void {
      runs.push(data === undefined ? `${id}` : `${id} ${JSON.stringify(data)}`);
    }
  }
  const [id, note] = [`member-${await freePort()}`, (line: string) => void lines.push(line)];
  const leader = LeaderModule.forRoot({
    nodeId: id,
    members: [{ id, url: `http://${id.replace('member-', '127.0.0.1:')}` }],
    ...(url !== undefined && { engine: postgres(`${url}?application_name=${id}`, { callMs: 30_000 }) }),
    limits: { deadlineMs: 30_000 },
    logger: { log: () => undefined, warn: note, error: note },
    metrics: false,
    ...options,
  });
  const app = await Test.createTestingModule({ imports: [(module ?? leader) as never], providers: [Mail] }).compile();
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= app.close());
  afterTest(close);
  /** Also waits for the instance's sessions, because the server still runs a statement whose client has disconnected. */
  const stop = async (): Promise<void> => {
    await close();
    const admin = await clientOf(server.url);
    const sessions = () => admin.query('SELECT FROM pg_stat_activity WHERE application_name = $1', [id]);
    await until('the sessions have ended', async () => (await sessions()).rowCount === 0);
  };
  await app.init();
  const jobs = app.get(LeaderJobs);
  await until('the handler is recorded', async () => (await jobs.list()).length > 0);
  /** Returns the runs, once every committed request has been applied and a later run has passed through the scheduler. */
  const settled = async (): Promise<string[]> => {
    // A call in the request log overtakes the inbox's rows for other schedules.
    await until('no request waits', async () => (await app.get(LeaderGroups).find()?.jobs.waitingRequests()) === 0);
    await jobs.schedule('mail', { id: 'last', at: now() });
    await until('the last run', () => runs.includes('last'));
    runs.splice(runs.indexOf('last'), 1);
    return runs;
  };
  return { app, jobs, runs, lines, settled, stop };
}

export function stopPolling(): void {
  // The first poll still opens the inbox.
  const inbox = RequestInbox.prototype as unknown as Record<'poll' | 'open', (log: unknown) => Promise<unknown>>;
  const spy = jest.spyOn(inbox, 'poll').mockImplementation(inbox.open);
  afterTest(() => spy.mockRestore());
}

/** Starts a `server` for the tests of the enclosing block. */
export function withServer(): void {
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => server?.dispose());
}
