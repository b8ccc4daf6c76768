import { expect } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';
import { type RunningProgram, startPostgres, type TestServer } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { startProgram } from '../run.js';

const secret = 'known-to-three-instances';

type Settings = Readonly<Record<string, string>>;

/** Instances of a program like that of `docs/cache/instances.md`, on their own PostgreSQL server with one toy. */
export class Shop {
  private readonly running = new Map<string, RunningProgram>();

  private constructor(
    private readonly application: string,
    private readonly program: string,
    private readonly database: TestServer,
  ) {}

  static async open(application: string, program: string): Promise<Shop> {
    const shop = new Shop(application, program, await startPostgres());
    await shop.query("create table toys (name text primary key, price int); insert into toys values ('tux', 10)");
    return shop;
  }

  get urls(): readonly string[] {
    return [...this.running.keys()];
  }

  /** Starts an instance, and resolves when it serves a cache hit. The first instance becomes the leader. */
  async start(settings: Settings = {}): Promise<void> {
    const PORT = settings['PORT'] ?? `${await freePort()}`;
    const url = `http://127.0.0.1:${PORT}`;
    const instance = this.run({ PORT, LEADER_URL: url, ...settings });
    this.running.set(url, instance);
    await instance.printed('successfully started');
    await untilTrue(async () => (await read(url)).isHit);
  }

  run(settings: Settings): RunningProgram {
    const all = { LEADER_SECRET: secret, DATABASE_URL: this.database.url, ...settings };
    return startProgram(this.application, process.execPath, [this.program], all);
  }

  async query(text: string): Promise<void> {
    const client = new pg.Client(this.database.url);
    await client.connect();
    await client.query(text).finally(() => client.end());
  }

  async untilAllCache(): Promise<void> {
    for (const url of this.urls) await untilTrue(async () => (await read(url)).isHit);
  }

  /** Returns the distinct prices that the instances show. */
  async prices(): Promise<readonly number[]> {
    return [...new Set(await Promise.all(this.urls.map(async (url) => (await read(url)).price)))];
  }

  /** Sends a write to the instance that started last. */
  change(body: object): Promise<Response> {
    const headers = { 'content-type': 'application/json' };
    return fetch(`${this.urls.at(-1)}/toys/tux`, { method: 'PUT', headers, body: JSON.stringify(body) });
  }

  /** Sets the price and expects it on all instances. The write is retried, because it fails without a leader. */
  async expectChangeEverywhere(price: number): Promise<void> {
    await untilTrue(async () => (await this.change({ price })).ok);
    expect(await this.prices()).toEqual([price]);
  }

  /** Kills the leader with SIGKILL. Returns false if there is no leader. */
  async killLeader(): Promise<boolean> {
    for (const [url, instance] of this.running) {
      const status = await fetch(`${url}/leader/status`, { headers: { 'x-leader-secret': secret } });
      if (((await status.json()) as { role: string }).role !== 'leader') continue;
      await instance.end('SIGKILL');
      return this.running.delete(url);
    }
    return false;
  }

  async close(): Promise<void> {
    await Promise.all([...this.running.values()].map((instance) => instance.end('SIGTERM')));
    await this.database.dispose();
  }
}

async function read(url: string): Promise<{ readonly price: number; readonly isHit: boolean }> {
  const response = await fetch(`${url}/toys/tux`);
  const { price } = (await response.json()) as { price: number };
  return { price, isHit: String(response.headers.get('cache-status')).includes('; hit') };
}
