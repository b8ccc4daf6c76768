import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '@quorumkit/raft/testing';
import { type Blog, request, type Table, tables } from './blog.js';
import { paths } from './comparison.js';
import type { Writes } from './writes.js';

const readsPerWrite = 12;
/**
 * Each URL is read repeatedly, which keeps the hit rate well above the level at which the cache stops caching a route.
 */
const readsPerUrl = 3;

/**
 * Generates concurrent reads and writes. The data keeps changing, so responses cannot be compared with an uncached
 * instance. Instead, each row in a response must be at least as new as its last write acknowledged before the request.
 */
export class Traffic {
  checked = 0;
  hits = 0;
  /** The latest acknowledged version of each row, keyed by `table:id`. */
  private readonly acknowledged = new Map<string, number>();

  constructor(
    private readonly blog: Blog,
    private readonly writes: Writes,
    private readonly random: Prng,
  ) {}

  /** Writes each of the tables `count` times. No request may fail. */
  async run(count: number, written: readonly Table[] = tables): Promise<void> {
    await this.forEach(written, async (table, random) => {
      for (let done = 0; done < count; done += 1) await this.writeThenRead(table, random);
    });
  }

  /** Runs until `fault` has settled. Requests may fail, but none may be stale. */
  async runDuring(fault: () => Promise<void>): Promise<void> {
    let isOver = false;
    const traffic = this.forEach(tables, async (table, random) => {
      while (!isOver) {
        await this.writeThenRead(table, random, { isFaulty: true });
        // The pause leaves CPU time for the process that is restarting.
        await sleep(100);
      }
    });
    await allSettledOrThrow([traffic, fault().finally(() => (isOver = true))]);
  }

  /** One writer for each table, so that the versions of a row commit in order. */
  private forEach(written: readonly Table[], work: (table: Table, random: Prng) => Promise<void>): Promise<void> {
    return allSettledOrThrow(written.map((table) => work(table, this.random.fork())));
  }

  private async writeThenRead(table: Table, random: Prng, { isFaulty = false } = {}): Promise<void> {
    const tolerate = (error: unknown): undefined => {
      if (!isFaulty) throw error;
    };
    const row = this.writes.newRow(table);
    // An ORM write of a killed instance could commit after the next write, so during a fault all writes use the
    // external database client.
    const write =
      isFaulty || random.chance(0.5) ? this.writes.fromOutside(table, row) : this.writes.throughOrm(table, row);
    await write.then(() => {
      for (const [key, version] of versionsIn(row.name)) this.acknowledged.set(key, version);
    }, tolerate);

    let url = '';
    for (let count = 0; count < readsPerWrite; count += 1) {
      if (count % readsPerUrl === 0)
        url = `${this.blog.cached[random.integer(0, 2)]}${paths[random.integer(0, paths.length - 1)]}`;
      const required = new Map(this.acknowledged);
      const reply = await request(url).catch(tolerate);
      if (reply?.status !== 200) return tolerate(new Error(`GET ${url} failed: ${JSON.stringify(reply)}`));
      const versions = versionsIn(reply.body);
      if (versions.length === 0) throw new Error(`GET ${url} shows no row: ${JSON.stringify(reply)}`);
      for (const [key, version] of versions)
        if (version < (required.get(key) ?? 0))
          throw new Error(
            `GET ${url} is stale: ${key}:${required.get(key)} was acknowledged. ${JSON.stringify(reply)}`,
          );
      this.checked += 1;
      this.hits += Number(reply.isHit);
    }
  }
}

function versionsIn(text: string): (readonly [key: string, version: number])[] {
  return [...text.matchAll(/(\w+:\d+):(\d+)/g)].map(([, key = '', version]) => [key, Number(version)]);
}

/**
 * Waits for all tasks and then throws the first error. Unlike `Promise.all`, it leaves no task running into the next
 * test.
 */
async function allSettledOrThrow(tasks: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) if (result.status === 'rejected') throw result.reason;
}
