import { type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { until } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { LeaderModule } from '../leader.module.js';
import type { SoleGroupOptions } from '../leader-module-options.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { electionToken } from '../tokens.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { Reminders } from '../../../test/http/server-application.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { freeUrl } from '../../../test/loopback.js';

const secret = '0123456789abcdef';
const runs: string[] = [];

@Injectable()
class Jobs {
  @LeaderInterval(10)
  tick(): void {
    runs.push('tick');
  }
}

async function listenAnywhere(): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}

const folder = await temporaryFolder('leader-own-');

function startWorker(options: SoleGroupOptions, more: Type[] = []): Promise<INestApplicationContext> {
  const logger = { log: () => undefined, warn: () => undefined, error: () => undefined };
  const { nodeId = 'a' } = options;
  @Module({
    imports: [LeaderModule.forRoot({ metrics: false, logger, dataDir: join(folder, nodeId), ...options })],
    providers: [Jobs, ...more],
  })
  class Worker {}
  return NestFactory.createApplicationContext(Worker, { logger: false, abortOnError: false });
}

describe('three applications without an HTTP server of their own', () => {
  const workers: INestApplicationContext[] = [];
  let urls: string[];
  const electionOf = (worker: INestApplicationContext): Election => worker.get(electionToken());

  beforeAll(async () => {
    urls = await Promise.all(['a', 'b', 'c'].map(() => freeUrl()));
    const members = ['a', 'b', 'c'].map((id, position) => `${id}=${urls[position]}/workers`).join();
    const start = (nodeId: string) => startWorker({ nodeId, members, auth: sharedSecret(secret) });
    workers.push(...(await Promise.all(['a', 'b', 'c'].map(start))));
    await until('all to take part', () => workers.every((worker) => electionOf(worker).state().role !== 'stopped'));
  });

  afterAll(() => Promise.all(workers.map((worker) => worker.close())));

  it('elect a leader that runs the jobs, and a new leader when the first is gone', async () => {
    await until('a run', () => runs.length > 0);
    const first = workers.findIndex((worker) => electionOf(worker).state().serving);

    await workers.splice(first, 1)[0]?.close();
    runs.length = 0;
    await until('a run by the next leader', () => runs.length > 0);

    expect(workers.filter((worker) => electionOf(worker).state().serving)).toHaveLength(1);
    urls.splice(first, 1);
  });

  it('serve only LeaderModule routes on the port opened for the other members, and only to callers with the shared secret', async () => {
    const call = async (method: string, path: string, headers = {}, body?: string): Promise<number> => {
      const init = { method, headers, ...(body !== undefined && { body }) };
      return (await fetch(`${urls[0]}/workers${path}`, init)).status;
    };
    const known = { 'x-leader-secret': secret };

    expect(await call('GET', '/leader/status')).toBe(401);
    expect(await call('POST', '/raft/main/messages', {}, 'x')).toBe(401);
    expect(await call('GET', '/leader/status', known)).toBe(200);
    expect(await call('GET', '/leader/members?group=main', known)).toBe(200);
    expect(await call('GET', '/leader/fitness', known)).toBe(200);
    expect(await call('POST', '/leader/hints', known, '{"term":')).toBe(400);
    expect(await call('POST', '/leader/hints', known, '{"term":0,"leader":"b"}')).toBe(200);
    expect(await call('POST', '/raft/main/messages', known, 'x')).toBe(400);
    expect(await call('GET', '/elsewhere', known)).toBe(404);
  });
});

it('an application that cannot listen for the other members does not start, and reports the cause', async () => {
  const { server, port } = await listenAnywhere();
  server.on('request', (_, response) => response.writeHead(404).end());
  const other = 'b=http://127.0.0.1:1';

  const taken = startWorker({ nodeId: 'a', members: `a=http://127.0.0.1:${port},${other}`, auth: 'none' });
  await expect(taken).rejects.toThrow(
    new RegExp(`no HTTP server of its own and cannot listen on 127.0.0.1, port ${port}, .*EADDRINUSE.*Correct the url`),
  );
  const secure = startWorker({ nodeId: 'c', members: `c=https://127.0.0.1:${port},${other}`, auth: 'none' });
  await expect(secure).rejects.toThrow(/cannot serve https:.* use an http URL, or set `listen`/);

  await new Promise((resolve) => server.close(resolve));
});

describe('a worker with listen whose server opens only after the startup', () => {
  async function startSlowly(url: string) {
    const engine = memoryEngine();
    const errors: string[] = [];
    const { promise: opened, resolve: open } = Promise.withResolvers<void>();
    const worker = await startWorker(
      {
        members: `a=${url}`,
        listen: {},
        engine: { ...engine, open: (name) => ({ ...engine.open(name), open: () => opened }) },
        logger: { log: () => undefined, warn: () => undefined, error: (line: string) => void errors.push(line) },
      },
      [Reminders],
    );
    afterTest(() => worker.close());
    const finishStart = async (): Promise<void> => {
      open();
      await worker.get(LeaderGroups).find()?.backgroundStart;
    };
    return { worker, errors, finishStart };
  }

  it('listens then', async () => {
    const url = await freeUrl();

    await (await startSlowly(url)).finishStart();

    expect((await fetch(`${url}/leader/status`)).status).toBe(200);
  });

  it('does not listen if it was closed first', async () => {
    const url = await freeUrl();
    const { worker, finishStart } = await startSlowly(url);

    await worker.close();
    await finishStart();

    await expect(fetch(`${url}/leader/status`)).rejects.toThrow();
  });

  it('runs its jobs although its port is taken', async () => {
    const { server, port } = await listenAnywhere();
    server.on('connection', (socket) => socket.destroy());
    afterTest(() => new Promise((resolve) => server.close(resolve)));
    const { errors, finishStart } = await startSlowly(`http://127.0.0.1:${port}`);

    await finishStart();
    await until('the error', () => errors.length > 0);
    runs.length = 0;
    await until('a run', () => runs.length > 0);

    expect(errors).toEqual([expect.stringMatching(/jobs run without a listener.*EADDRINUSE/)]);
  });
});
