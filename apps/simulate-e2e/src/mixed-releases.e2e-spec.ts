import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { currentRelease, Fleet, type Application, type Member, type Release } from '@toystore/simulate/instances/fleet';
import { startTask } from '@toystore/simulate/instances/stock-access';
import { inWorkspace } from '@toystore/simulate/workspace';
import { World } from '@toystore/simulate/world/world';

const folder = mkdtempSync(join(tmpdir(), 'toystore-release-'));
let oldRelease: Release;

beforeAll(async () => void (oldRelease = await installOldRelease()));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(['old old old', 'old old new', 'old new new', 'new old old', 'new new old'])(
  'instances of release 0.11.0 and of this release (%s, the first leads)',
  (releases) => {
    it('have no stale value after mutate on any of them', async () => {
      expect(await staleReads(releases)).toEqual([]);
    });

    it('have no stale value after a short write, which 0.11.0 invalidates before its commit', async () => {
      expect(await staleReadsAfterShortWrites(releases)).toEqual([]);
    });
  },
);

async function start(releases: string) {
  const world = new World(1);
  const starts = releases.split(' ').map((release) => (release === 'old' ? oldRelease : currentRelease));
  const fleet = new Fleet(world, { instances: ['serves', 'serves', 'serves'] }, starts);
  const on = async <T>(at: string, task: (application: Application) => Promise<T>) => {
    let result: unknown;
    startTask(fleet.members[Number(at)] as Member, async (application) => void (result = await task(application)));
    await world.runUntil(world.now + 10_000, () => result !== undefined);
    expect(world.violations).toEqual([]);
    expect(result).toBeDefined();
    return result as T;
  };
  fleet.elect(fleet.members[0] as Member, []);
  // A new leader empties all caches once more, which would hide stale values.
  await world.runUntil(10_000);
  return { world, fleet, on };
}

/** Lets each instance write for 2 ms several times, while all instances read until the commit. */
async function staleReadsAfterShortWrites(releases: string): Promise<string[]> {
  const { world, fleet, on } = await start(releases);
  const stale: string[] = [];
  let quantity = 1;
  const read = ({ cache }: Application) => cache.wrap('stock/tux', () => quantity);
  const write = async ({ process }: Member) => {
    await new Promise<void>((resolve) => process.after(1.9, resolve));
    for (const member of fleet.members) startTask(member, async (application) => void (await read(application)));
    await new Promise<void>((resolve) => process.after(0.1, resolve));
    return ++quantity;
  };
  for (const [writer, member] of fleet.members.entries())
    for (let round = 0; round < 5; round++) {
      await on(String(writer), ({ cache }) => cache.mutate('stock/tux', () => write(member)));
      for (const reader of '012') if ((await on(reader, read)) !== quantity) stale.push(`${reader} after ${writer}`);
      await world.runUntil(world.now + 600);
    }
  fleet.stop();
  return stale;
}

/** Lets each instance write after each order of reads, and describes the writer of each stale read. */
async function staleReads(releases: string): Promise<string[]> {
  const { fleet, on } = await start(releases);
  const stale: string[] = [];
  for (const writer of '012')
    for (const earlierReaders of ['0', '1', '2', '012', '120', '201']) {
      let quantity = 1;
      const key = `stock/mutate on ${writer} after reads on ${earlierReaders}`;
      const read = (reader: string) => on(reader, ({ cache }) => cache.wrap(key, () => quantity));
      for (const reader of earlierReaders) await read(reader);
      await on(writer, ({ cache }) => cache.mutate(key, () => ++quantity));
      for (const reader of '012') if ((await read(reader)) !== quantity) stale.push(key);
    }
  fleet.stop();
  return stale;
}

/** The packed release has no test support, so this function assembles an instance from its modules. */
async function installOldRelease(): Promise<Release> {
  const release = join(folder, 'release');
  mkdirSync(release);
  execFileSync('tar', ['-xzf', inWorkspace('apps/store-e2e/fixtures/release-13.tar.gz'), '-C', release]);
  symlinkSync(inWorkspace('node_modules'), join(folder, 'node_modules'));
  const load = (file: string) => import(pathToFileURL(join(release, 'node_modules/@quorumkit/cache/dist', file)).href);
  const { CacheInstance } = await load('instances/cache-instance.js');
  const { parseInstanceOptions } = await load('instances/instance-options.js');
  const { isCall } = await load('instances/messages.js');
  const { instancesMode } = await load('modes/instances-mode.js');
  const { createRuntime } = await load('serving/cache-runtime.js');
  const { createStore } = await load('serving/cache-store.js');
  const { CoherentCache } = await load('serving/coherent-cache.service.js');
  const { parseCacheOptions } = await load('serving/parse-cache-options.js');
  return (group, scheduler, options) => {
    const store = createStore(parseCacheOptions({ instances: 'one', metrics: false }), scheduler);
    const instance = new CacheInstance(store, group, parseInstanceOptions(options), scheduler);
    const cache = new CoherentCache(createRuntime(store, { mode: instancesMode(instance), instances: instance }));
    const handleCall = instance.handleCall.bind(instance);
    // The release's transport, which the simulation replaces, rejects a call that fails this check.
    instance.handleCall = (term: number, call: unknown) => {
      if (!isCall(JSON.parse(JSON.stringify(call)))) throw new Error(`0.11.0 rejects ${JSON.stringify(call)}`);
      return handleCall(term, call);
    };
    instance.start();
    return { cache, instance };
  };
}
