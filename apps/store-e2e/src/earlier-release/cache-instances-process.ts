// Runs three instances of one application on real sockets, each with the release that an argument names (`old` or
// `new`). The first leads. Jest cannot load the earlier release's leader package, so this is a program.
import 'reflect-metadata';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { NestFactory } from '@nestjs/core';
import { CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { acrossInstances } from '@quorumkit/cache/leader';
import { LeaderGroups, LeaderModule, sharedSecret } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';
import { EarlierRelease, previousRelease } from './earlier-release.js';

const releases = process.argv.slice(2);
const installed = await EarlierRelease.install(previousRelease, []);
const load = (name: string, file: string): Promise<object> =>
  import(pathToFileURL(installed.fileOf(name, `dist/${file}`)).href);
const tested = { CoherentCache, CoherentCacheModule, acrossInstances, LeaderGroups, LeaderModule, sharedSecret };
const earlier = {
  ...(await load('@quorumkit/leader', 'index.js')),
  ...(await load('@quorumkit/cache', 'index.js')),
  ...(await load('@quorumkit/cache', 'leader/index.js')),
} as typeof tested;

const folder = await mkdtemp(join(tmpdir(), 'cache-instances-'));
const ports = await Promise.all(releases.map(() => freePort()));
const members = ports.map((port, at) => ({ id: `m${at}`, url: `http://127.0.0.1:${port}`, priority: 3 - at }));
const instances = await Promise.all(
  ports.map(async (port, at) => {
    const isOld = releases[at] === 'old';
    const release = isOld ? earlier : tested;
    const auth = release.sharedSecret('known-to-three-instances');
    const imports = [
      release.LeaderModule.forRoot({
        members,
        auth,
        nodeId: `m${at}`,
        dataDir: join(folder, `m${at}`),
        metrics: false,
      }),
      release.CoherentCacheModule.forRoot({ instances: release.acrossInstances(), metrics: false }),
    ];
    const app = await NestFactory.create({ module: class {}, imports }, { logger: false, abortOnError: false });
    await app.listen(port, '127.0.0.1');
    return { app, isOld, cache: app.get(release.CoherentCache), group: app.get(release.LeaderGroups).all[0] };
  }),
);
while (!instances.every(({ cache, group }) => group?.election.state().leader === 'm0' && cache.stats().leaseInForce))
  await sleep(20);

let price = 0;
const readEverywhere = (): Promise<number[]> =>
  Promise.all(instances.map(({ cache }) => cache.wrap('toys/tux', () => price)));
const stale: string[] = [];
for (const [at, { cache, isOld }] of instances.entries())
  for (let counted = 0; counted < 100;) {
    let hasStarted = false;
    const written = cache.mutate('toys/tux', async () => {
      hasStarted = true;
      for (const endsAt = performance.now() + 1.5; performance.now() < endsAt; await nextTurn()) await readEverywhere();
      price += 1;
    });
    // An old instance's write counts only if it is a fast one, which starts without waiting for the leader.
    if (hasStarted || !isOld) counted += 1;
    await written;
    const read = await readEverywhere();
    if (read.some((value) => value !== price)) stale.push(`${read.join()} after ${price} on instance ${at}`);
  }

console.log(JSON.stringify({ stale, haveHits: instances.map(({ cache }) => cache.stats().hits > 0) }));
await Promise.all(instances.map(({ app }) => app.close()));
await Promise.all([installed.remove(), rm(folder, { recursive: true })]);
