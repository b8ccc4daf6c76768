import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasEtcd, startEtcd } from '@toystore/harness';
import { Shoppers } from '../shoppers.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from '../store-under-test.js';
import { hasPrometheus, monitoringFolder, Prometheus } from '../monitoring/prometheus.js';
import { Runbook, type FaultyStore } from '../monitoring/runbook.js';

const run = promisify(execFile);
const runbook = new Runbook();

/** The factor by which Prometheus is sped up: it scrapes every 0.5 s, and a one-minute alert fires after 2 s. */
const fast = 30;
/** A Prometheus speed-up factor that makes the alerts stricter: a disruption of one second counts as five. */
const strict = 5;
/** An order deadline that outlasts the failover from a paused leader, but is shorter than a shopper's timeout. */
const orderDeadline = { ORDER_DEADLINE_MS: '3000' };
/** Mounting a small file system requires root. */
const isRoot = process.getuid?.() === 0;

if (!hasPrometheus) console.warn('NO PROMETHEUS: the alerts are not tested here. Debian: apt-get install prometheus.');

(hasPrometheus ? describe : describe.skip)('Prometheus monitoring of a running store', () => {
  let sut: StoreUnderTest;
  let prometheus: Prometheus;
  let shoppers: Shoppers;
  let place: FaultyStore;

  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 1_000_000, faults: true, env: orderDeadline });
    place = placeOf(sut);
    prometheus = await Prometheus.watch({ port: place.port, timesFaster: fast });
    shoppers = new Shoppers(sut.store.url, toys, 4, { look: true });
  }, 180_000);

  afterAll(async () => {
    await shoppers?.stop();
    await prometheus?.stop();
    await sut?.stop();
  }, 60_000);

  it('fires no alert during a rolling restart of all processes', async () => {
    const watching = await Prometheus.watch({ port: place.port, timesFaster: strict });
    try {
      await until('Prometheus scrapes all five processes', async () => (await watching.query('up == 1')).length === 5);
      for (const { name } of sut.store.services) {
        await sut.store.kill(name, 'SIGTERM');
        sut.store.start(name);
        await sut.store.waitUntilReady({ limitMs: 60_000 });
      }
      await until('no alert is pending or firing', async () => (await watching.alerts()).length === 0, 120_000);

      expect(await watching.query('count_over_time(ALERTS{alertstate="firing"}[1h])')).toEqual([]);
      expect(await watching.query('changes(process_start_time_seconds[1h]) > 0')).toHaveLength(5);
    } finally {
      await watching.stop();
    }
  }, 300_000);

  const replicas = ['order-1', 'order-2', 'order-3'];
  const noRepair = async (): Promise<void> => undefined;
  /** Each case has a fault, the alerts that it fires, and any repair beyond the runbook's commands. */
  const cases: readonly {
    readonly alert: string;
    readonly when: string;
    readonly also?: readonly string[];
    readonly inject: () => Promise<unknown>;
    readonly repair: () => Promise<unknown>;
  }[] = [
    {
      alert: 'ToystoreNoLeader',
      when: 'two of three order replicas are dead',
      also: ['ToystoreOrdersRefused', 'ToystoreTooFewMembers'],
      inject: () => Promise.all(replicas.slice(1).map((name) => sut.store.kill(name))),
      repair: noRepair,
    },
    {
      alert: 'ToystoreStockNotShown',
      when: 'the catalog is dead',
      also: ['ToystoreOrdersRefused', 'ToystoreTooFewMembers'],
      inject: () => sut.store.kill('catalog'),
      repair: noRepair,
    },
    {
      alert: 'ToystoreOrdersRefused',
      when: 'no order replica reaches the catalog',
      inject: () => Promise.all(replicas.map((name) => sut.store.cut('catalog', name))),
      repair: () => sut.store.heal(),
    },
    {
      alert: 'ToystoreTooFewMembers',
      when: 'an order replica is dead',
      inject: () => sut.store.kill('order-1'),
      repair: noRepair,
    },
    {
      alert: 'ToystoreMemberFarBehind',
      when: 'an order replica is partitioned from the others',
      inject: () => sut.store.cut('order-1', 'replicas'),
      repair: () => sut.store.heal(),
    },
    {
      alert: 'ToystoreSlowSyncs',
      when: 'the disk of an order replica is slow',
      inject: () => sut.store.fault('order-1', { kind: 'slow-sync', ms: 700 }),
      repair: () => sut.store.fault('order-1', { kind: 'clear' }),
    },
    {
      alert: 'ToystoreStorageNearlyFull',
      when: 'an order replica has no space to write',
      also: ['ToystoreMemberFarBehind'],
      inject: () => sut.store.fault('order-1', { kind: 'disk-full', bytes: 0 }),
      repair: () => sut.store.fault('order-1', { kind: 'clear' }),
    },
  ];

  it.each(cases)(
    'fires $alert when $when, and clears it after the runbook is followed',
    async ({ alert, also = [], inject, repair }) => {
      await until('no alert is pending or firing', async () => (await prometheus.alerts()).length === 0);

      await inject();
      await untilFiring(prometheus, [alert, ...also]);
      await runbook.follow(alert, place);
      await repair();

      await untilFiring(prometheus, []);
    },
    300_000,
  );

  it('fires ToystoreManyLeaderChanges when one leader after another is paused', async () => {
    await until('no alert is pending or firing', async () => (await prometheus.alerts()).length === 0);
    const deadlineMs = performance.now() + 120_000;

    for (let fired = false; !fired; fired = (await prometheus.firing()).includes('ToystoreManyLeaderChanges')) {
      expect(performance.now()).toBeLessThan(deadlineMs);
      const { name } = await sut.store.pause('leader');
      await until('another replica leads', async () => ![null, name].includes((await sut.store.status()).leader));
      sut.store.resume(name);
    }
    await runbook.follow('ToystoreManyLeaderChanges', place);

    await untilFiring(prometheus, []);
  }, 300_000);

  (isRoot ? it : it.skip)(
    'fires ToystoreStorageNearlyFull before a disk is full',
    async () => {
      const folder = join(sut.dataDir, 'order-1');
      await sut.store.kill('order-1');
      await rename(folder, `${folder}-before`);
      await mkdir(folder);
      await run('mount', ['-t', 'tmpfs', '-o', 'size=4g', 'toystore', folder]);
      try {
        await cp(`${folder}-before`, folder, { recursive: true, preserveTimestamps: true });
        sut.store.start('order-1');
        await sut.store.waitUntilReady({ limitMs: 60_000 });
        await until('no alert is pending or firing', async () => (await prometheus.alerts()).length === 0);

        await run('mount', ['-o', 'remount,size=900m', folder]);
        await untilFiring(prometheus, ['ToystoreStorageNearlyFull']);
        await run('mount', ['-o', 'remount,size=4g', folder]);

        await untilFiring(prometheus, []);
      } finally {
        await sut.store.kill('order-1');
        await run('umount', [folder]);
        await rm(folder, { recursive: true });
        await rename(`${folder}-before`, folder);
      }
    },
    300_000,
  );

  it('has data for every panel of the dashboard', async () => {
    const { panels } = JSON.parse(await readFile(join(monitoringFolder, 'dashboard.json'), 'utf8')) as {
      panels: { title: string; targets: { expr: string }[] }[];
    };

    expect(panels.length).toBeGreaterThan(10);
    for (const { title, targets } of panels)
      for (const { expr } of targets)
        await until(`the panel ${title} has data`, async () => {
          const series = await prometheus.query(expr.replaceAll('$__rate_interval', '4s'));
          return series.some(({ value: [, value] }) => Number.isFinite(Number(value)));
        });
  }, 120_000);
});

(hasPrometheus && hasEtcd ? describe : describe.skip)('Prometheus monitoring of a store whose log is on etcd', () => {
  it('fires ToystoreLogServerAway when etcd is down, and the runbook’s commands for that alert work', async () => {
    const etcd = await startEtcd();
    const sut = await startStoreUnderTest({ env: { ENGINE: etcd.url, ...orderDeadline } });
    const place = { ...placeOf(sut), etcdPort: Number(new URL(etcd.url).port) };
    const prometheus = await Prometheus.watch({ port: place.port, timesFaster: fast });
    const shoppers = new Shoppers(sut.store.url, toys, 2);
    try {
      await until(
        'Prometheus scrapes all five processes',
        async () => (await prometheus.query('up == 1')).length === 5,
      );

      // Kill only the catalog first. That affects the order replicas, but must not fire the alert for an etcd outage.
      await sut.store.kill('catalog');
      await until('the order replicas are silent', async () => {
        const silent = await prometheus.query('min(leader_log_server_silent_seconds{group="orders"}) > 12');
        return silent.length > 0;
      });
      expect(await prometheus.firing()).not.toContain('ToystoreLogServerAway');
      sut.store.startDead();
      await untilFiring(prometheus, []);

      await etcd.crash();
      try {
        // No alert about product reads is expected, because a catalog without replicas serves them without etcd.
        await untilFiring(prometheus, ['ToystoreLogServerAway', 'ToystoreNoLeader', 'ToystoreOrdersRefused']);
      } finally {
        // The shoppers cannot stop until their pending orders are placed, which requires etcd.
        await etcd.restart();
      }
      await untilFiring(prometheus, []);
      await runbook.follow('ToystoreLogServerAway', place);
    } finally {
      await shoppers.stop();
      await prometheus.stop();
      await sut.stop();
      await etcd.dispose();
    }
  }, 400_000);
});

function placeOf({ store, dataDir }: StoreUnderTest): FaultyStore {
  return { port: Number(new URL(store.url).port), dataDir };
}

/** Waits until exactly these alerts are firing. */
async function untilFiring(prometheus: Prometheus, alerts: readonly string[]): Promise<void> {
  const wanted = [...alerts].sort().join(', ');
  let firing = '';
  await until(`exactly these alerts fire: ${wanted || 'none'}`, async () => {
    firing = (await prometheus.firing()).join(', ');
    return firing === wanted;
  }).catch((error: unknown) => {
    throw new Error(`${String(error)} Firing at the timeout: ${firing || 'none'}.`, { cause: error });
  });
}
