import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { ReplicaStatus } from '@quorumkit/leader';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import type { StatusReport } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { addressOf, Deployment, machines, spare, urlOf } from '../three-machines/deployment.js';
import { ImpatientShoppers } from '../three-machines/impatient-shoppers.js';
import { type MachineFault, machineFaults } from '../three-machines/machine-faults.js';
import { canCreateNamespaces } from '../three-machines/network-namespaces.js';
import { Operator } from '../three-machines/operator.js';

jest.setTimeout(400_000);

/** The store has recovered when it has failed nothing and kept its leaders for this long. */
const quietMs = 12_000;
/** A fault lasts long enough for a late reaction, such as a takeover by priority. */
const faultMsMin = 24_000;
/** The guarantee is 20 s. The test prints each time, and allows more so that a busy host does not fail it. */
const recoveryMsMax = 30_000;

const relay = `
  const net = require('node:net');
  net.createServer({ noDelay: true }, (client) => {
    const server = net.connect(process.argv[1]);
    for (const [from, to] of [[client, server], [server, client]]) from.on('error', () => to.destroy()).pipe(to);
  }).listen(5432, '${addressOf(spare)}');
  process.on('disconnect', () => process.exit());`;

function machinesNamedIn({ services, impaired = [] }: StatusReport): number[] {
  const down = services.filter(({ state, obstacle }) => state !== 'running' || obstacle !== null);
  return [...new Set([...down, ...impaired].map(({ name }) => Number(name.at(-1))))];
}

const isPossible = hasPostgres && (await canCreateNamespaces());

(isPossible ? describe : describe.skip).each(['Raft', 'PostgreSQL'])('three machines on %s', (engine) => {
  let store: Deployment;
  let operator: Operator;
  let database: { server: TestServer; relay: ChildProcess } | undefined;

  beforeAll(async () => {
    const settings = `FAULT_INJECTION=1\n${engine === 'Raft' ? '' : `ENGINE=postgres://test@${addressOf(spare)}/postgres\n`}`;
    store = await Deployment.create((text) => text.replaceAll(/(\.1:8091|\.2:8082);1/g, '$1;2') + settings);
    operator = new Operator(store);
    if (engine === 'PostgreSQL') {
      const server = await startPostgres();
      const socket = join(server.folder, `.s.PGSQL.${new URL(server.url).port}`);
      database = { server, relay: store.spawn(spare, [process.execPath, '--eval', relay, socket]) };
    }
    for (const machine of machines) await store.start(machine);
    await store.untilServing(machines);
    // A toy that sells out would count as a failure.
    for (const toy of ['tux', 'fox', 'whale'])
      await store.shell(
        1,
        `node tools/lab/dist/main.js toys set ${toy} --quantity 1000000 --env /etc/toystore/store.env`,
      );
    // The shoppers look up the first order.
    const first = new ImpatientShoppers(store, machines);
    await first.untilMorePlaced().finally(() => first.stop());
  });

  afterAll(async () => {
    operator.stop();
    database?.relay.kill();
    await store.remove();
    await database?.server.dispose();
  });

  const statusOf = (member: string) => operator.call<ReplicaStatus>(member, 'GET', '/leader/status');
  const leaderOf = async (kind: string) => Number((await statusOf(`${kind}-1`)).leader?.id.at(-1));

  /** Puts the two leaders on different machines. With Raft, these are the machines with the higher priorities. */
  async function separateLeaders() {
    let [order, catalog] = [0, 0];
    await until('two machines lead', async () => {
      [order, catalog] = [await leaderOf('order'), await leaderOf('catalog')];
      if (Number.isNaN(order + catalog)) return false;
      const transfers: [string, string?][] = [];
      if (engine === 'Raft' && order !== 1) transfers.push([`order-${order}`, 'order-1']);
      if (engine === 'Raft' && catalog !== 2) transfers.push([`catalog-${catalog}`, 'catalog-2']);
      if (engine !== 'Raft' && order === catalog) transfers.push([`order-${order}`]);
      // A transfer fails if leadership has moved by itself in the meantime.
      await Promise.allSettled(transfers.map(([from, to]) => operator.call(from, 'POST', '/leader/transfers', { to })));
      return transfers.length === 0;
    });
    return { 'the orders': order, 'the catalogs': catalog, nothing: 6 - order - catalog };
  }

  /** Watches until one of the `healthy` pairs of frontends has recovered. The times count from the call. */
  async function watch(
    shoppers: ImpatientShoppers,
    healthy: number[][],
    witness: number,
    { rampMs = 0 }: MachineFault,
  ) {
    const began = Date.now();
    let [terms, settledMs] = ['', 0];
    for (; ; await sleep(500)) {
      const current = String([(await statusOf(`order-${witness}`)).term, (await statusOf(`catalog-${witness}`)).term]);
      const elapsedMs = Date.now() - began;
      if (terms !== '' && current !== terms) settledMs = elapsedMs;
      terms = current;
      const [outcome] = healthy
        .map((places) => {
          const attempts = shoppers.attempts.filter(({ url }) => places.some((at) => url.startsWith(urlOf(at))));
          const failed = attempts.filter(({ status }) => status !== 200);
          const recent = attempts.filter(({ number, began: at }) => number !== undefined && at > Date.now() - quietMs);
          const recoveredMs = Math.max(0, ...failed.map((attempt) => attempt.began + attempt.ms - began));
          const sells = new Set(recent.map(({ url }) => url)).size === places.length;
          const orderMs = recent.map(({ ms }) => ms).sort((a, b) => a - b)[recent.length >> 1];
          return { recoveredMs, settledMs, failures: failed.length, sells, orderMs };
        })
        .sort((a, b) => a.recoveredMs - b.recoveredMs);
      const lastMs = Math.max(outcome!.recoveredMs, settledMs, rampMs);
      if (lastMs > recoveryMsMax || elapsedMs >= Math.max(faultMsMin, lastMs + quietMs)) return outcome!;
    }
  }

  describe.each(machineFaults.filter(({ needs = engine }) => needs === engine))('if $title', (fault) => {
    it.each(['the orders', 'the catalogs', 'nothing'] as const)('on the machine that leads %s', async (role) => {
      const places = await separateLeaders();
      const sick = places[role];
      const other =
        places[({ 'the orders': 'the catalogs', 'the catalogs': 'nothing', nothing: 'the orders' } as const)[role]];
      const witness = 6 - sick - other;
      const suspects = fault.isLink ? [sick, other] : [sick];
      const healthy = suspects.map((suspect) => machines.filter((machine) => machine !== suspect));
      const shoppers = new ImpatientShoppers(store, machines, {
        paths: ['/orders', '/products/', '/orders/0'],
        pauseMs: 300,
      });
      await shoppers.untilMorePlaced();

      const repair = await fault.apply({ store, operator, sick, other });
      const outcome = await watch(shoppers, healthy, witness, fault)
        .then(async (times) => ({ ...times, named: machinesNamedIn(await store.status()) }))
        .finally(() => repair().finally(() => shoppers.stop()));
      process.stderr.write(`${engine}, ${fault.title}, machine ${sick} leads ${role}: ${JSON.stringify(outcome)}\n`);
      await store.untilServing(machines);
      const { violations } = await store.verify([await shoppers.save(join(store.folder, 'orders.csv'))]);

      expect(violations).toEqual([]);
      expect(outcome.sells).toBe(true);
      expect(outcome.recoveredMs).toBeLessThanOrEqual(recoveryMsMax);
      expect(outcome.settledMs).toBeLessThanOrEqual(recoveryMsMax);
      expect(suspects).toEqual(expect.arrayContaining(outcome.named));
      expect(outcome.named.length > 0).toBe(fault.isInvisibleOn?.includes(engine) !== true);
    });
  });
});
