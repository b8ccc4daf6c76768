import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { PriceFleet } from '@toystore/chaos/instances';
import { hasEtcd, hasPostgres, polling } from '@toystore/harness';
import { until } from '../store-under-test.js';

const program = new URL('../../../../tools/chaos/dist/instances/price-process.js', import.meta.url);

async function request(port: number, toy: number, method: string): Promise<{ status: number; price: unknown }> {
  const response = await fetch(`http://127.0.0.1:${port}/toys/${toy}`, { method });
  return { status: response.status, price: ((await response.json()) as { readonly price?: number }).price };
}

/** Writes on every instance, checks that no instance is stale after an acknowledgement, and returns the statuses. */
function writeEverywhere({ ports }: PriceFleet): Promise<readonly number[]> {
  return Promise.all(
    ports.map(async (writer, toy) => {
      const written = await request(writer, toy, 'PUT');
      if (written.status === 200) for (const port of ports) expect(await request(port, toy, 'GET')).toEqual(written);
      return written.status;
    }),
  );
}

/** A sudden slowdown may cost an election, so this waits for two successful rounds in a row. */
async function untilAdapted(fleet: PriceFleet): Promise<void> {
  let successes = 0;
  await polling({ limitMs: 60_000, everyMs: 500 })('writes to succeed after the slowdown', async () => {
    successes = (await writeEverywhere(fleet)).every((status) => status === 200) ? successes + 1 : 0;
    return successes === 2;
  });
}

(hasPostgres && hasEtcd ? describe : describe.skip)('three application processes with coherent caches', () => {
  it.each([
    ['etcd', 'toLog', [400, 1000, 2000]],
    ['postgres', 'toLog', [400, 1000]],
    ['postgres', 'fromPeers', [400, 1000]],
  ] as const)(
    'keep their leader and acknowledge writes on %s while round trips (%s) take %j ms',
    (engine, link, delaysMs) =>
      PriceFleet.during({ engine, size: 3, isPartitionable: true, program }, async (fleet) => {
        const relays = fleet.instances.flatMap((instance) => instance[link] ?? []);
        for (const delayMs of delaysMs) {
          for (const relay of relays) relay.roundTripMs = () => delayMs;
          await untilAdapted(fleet);
          const leader = await fleet.leader();

          for (let round = 0; round < 3; round++) expect(await writeEverywhere(fleet)).toEqual([200, 200, 200]);

          expect((await fleet.leader())?.port).toBe(leader?.port);
        }
        for (const relay of relays) relay.roundTripMs = () => 0;
        await fleet.untilAllCache();
      }),
    400_000,
  );

  it.each([
    ['etcd', 'toLog'],
    ['postgres', 'toLog'],
    ['etcd', 'fromPeers'],
  ] as const)(
    'replace the leader on %s if only its own round trips (%s) become slow',
    (engine, link) =>
      PriceFleet.during({ engine, size: 3, isPartitionable: true, program }, async (fleet) => {
        await untilAdapted(fleet);
        const slow = (await fleet.leader())!;

        // The steps are small enough for the lease to adapt, so that it does not expire.
        for (let ms = 50; ms <= 800; ms += 50, await sleep(500)) slow[link]!.roundTripMs = () => ms;
        await until(
          'another instance leads',
          async () => ![undefined, slow.port].includes((await fleet.leader())?.port),
        );

        const healthy = fleet.ports.find((port) => port !== slow.port)!;
        expect((await request(healthy, 0, 'PUT')).status).toBe(200);
      }),
    400_000,
  );
});
