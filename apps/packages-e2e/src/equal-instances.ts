import assert from 'node:assert/strict';
import { freePort, startPostgres } from '@quorumkit/leader/testing';
import pg from 'pg';
import { untilTrue } from './counting.js';
import { RunningProgram } from './run.js';

const secret = 'known-to-three-instances';

/** Three instances of the manual's program: a price is changed on one and read on all, before and after the leader is killed. */
export async function expectThreeToShowEachChange(application: string, program: string): Promise<void> {
  const database = await startPostgres();
  const running = new Map<string, RunningProgram>();
  try {
    const pool = new pg.Pool({ connectionString: database.url });
    await pool.query("create table toys (name text primary key, price int); insert into toys values ('tux', 10)");
    await pool.end();
    while (running.size < 3) {
      const PORT = `${await freePort()}`;
      const url = `http://127.0.0.1:${PORT}`;
      const settings = { PORT, LEADER_URL: url, LEADER_SECRET: secret, DATABASE_URL: database.url };
      running.set(url, new RunningProgram(application, process.execPath, [program], settings));
      await untilTrue(async () => (await read(url)).isHit);
    }
    await expectChangeEverywhere([...running.keys()], 12);

    for (const url of running.keys()) await untilTrue(async () => (await read(url)).isHit);
    await untilTrue(() => killLeader(running));
    await expectChangeEverywhere([...running.keys()], 14);
    for (const url of running.keys()) await untilTrue(async () => (await read(url)).isHit);
  } finally {
    await Promise.all([...running.values()].map((instance) => instance.end('SIGTERM')));
    await database.dispose();
  }
}

async function read(url: string): Promise<{ readonly price: number; readonly isHit: boolean }> {
  const answer = await fetch(`${url}/toys/tux`);
  const { price } = (await answer.json()) as { price: number };
  return { price, isHit: String(answer.headers.get('cache-status')).includes('; hit') };
}

async function expectChangeEverywhere(urls: readonly string[], price: number): Promise<void> {
  const change = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ price }) };
  await untilTrue(async () => (await fetch(`${urls.at(-1)}/toys/tux`, change)).ok);
  for (const url of urls) assert.equal((await read(url)).price, price);
}

async function killLeader(running: Map<string, RunningProgram>): Promise<boolean> {
  for (const [url, instance] of running) {
    const status = await fetch(`${url}/leader/status`, { headers: { 'x-leader-secret': secret } });
    if (((await status.json()) as { role: string }).role !== 'leader') continue;
    await instance.end('SIGKILL');
    return running.delete(url);
  }
  return false;
}
