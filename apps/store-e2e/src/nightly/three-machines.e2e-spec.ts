import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { ClusterView } from '@toystore/contracts';
import type { FleetReport } from '@toystore/report';
import { until } from '../store-under-test.js';
import { Deployment, machines, urlOf } from '../three-machines/deployment.js';
import { canCreateNamespaces, type MachineNetwork } from '../three-machines/network-namespaces.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
/** The growth of the committed log that the test takes as proof that orders are being placed. */
const entriesOfSomeOrders = 30;

const isPossible = await canCreateNamespaces();
if (!isPossible)
  console.warn('NO NETWORK NAMESPACES: the store on three machines is not tested here. That takes root and iproute2.');

(isPossible ? describe : describe.skip)('a store set up with the files in docs/three-machines', () => {
  let store: Deployment;
  let folder: string;
  let network: MachineNetwork;

  beforeAll(async () => {
    store = await Deployment.create();
    ({ folder, network } = store);
    for (const machine of machines) await store.start(machine);
    await store.untilServing(machines);
  }, 300_000);
  afterAll(() => store.remove(), 60_000);

  async function clusterSeenFrom(machine: number): Promise<ClusterView | undefined> {
    return ((await store.read(machine, '/lab/cluster')) as { data: ClusterView } | undefined)?.data;
  }

  it('serves metrics at every target in the Prometheus configuration', async () => {
    const file = await readFile(join(checkout, 'docs/monitoring/prometheus-three-machines.yml'), 'utf8');
    const addresses = [...file.matchAll(/10\.0\.0\.\d:\d+/g)].map(([address]) => address);
    // The program reads each body, because an unread body keeps the connection and the process alive.
    const program = `for (const address of ${JSON.stringify(addresses)}) {
      const response = await fetch('http://' + address + '/metrics');
      await response.text();
      console.log(String(response.status));
    }`;

    const output = await store.runAtSwitch('--input-type=module', '--eval', program);

    expect(addresses).toHaveLength(9);
    expect(output.trim().split('\n')).toEqual(addresses.map(() => '200'));
  });

  it('reports its order and catalog leaders to `lab status` run on another machine', async () => {
    const report = await store.status();

    expect(report).toMatchObject({
      leader: expect.stringMatching(/^order-[123]$/),
      catalogLeader: expect.stringMatching(/^catalog-[123]$/),
    });
    expect(report.services.map(({ state }) => state)).toEqual(Array(6).fill('running'));
    expect(report).not.toHaveProperty('ordersRefused');
  });

  const committed = (view: ClusterView | undefined): number =>
    Math.max(0, ...(view?.replicas ?? []).map(({ commitIndex }) => commitIndex ?? 0));

  it.each([
    ['its cable is pulled', 'pullCable'],
    ['its packets are silently dropped', 'dropPackets'],
  ] as const)(
    "keeps selling when the leader's machine is lost: %s",
    async (what, lose) => {
      let lost = 0;
      await until('a replica leads', async () => {
        lost = Number((await clusterSeenFrom(1))?.leader?.id.replace('order-', '') ?? 0);
        return lost > 0;
      });
      const [first = 0, second = 0] = machines.filter((machine) => machine !== lost);
      const begun = committed(await clusterSeenFrom(first));
      const stop = new AbortController();
      const shopping = shop([first, second], join(folder, `shoppers-${lose}`), stop.signal);
      try {
        await until(
          'orders are placed',
          async () => committed(await clusterSeenFrom(first)) > begun + entriesOfSomeOrders,
        );

        const lostAtMs = Date.now();
        await network[lose](lost);
        await until('another replica leads', async () => {
          const leader = (await clusterSeenFrom(first))?.leader?.id;
          return leader !== undefined && leader !== `order-${lost}`;
        });
        const soFar = committed(await clusterSeenFrom(first));
        await until(
          'more orders are placed',
          async () => committed(await clusterSeenFrom(first)) > soFar + entriesOfSomeOrders,
        );
        await network.repair(lost);
        stop.abort();
        const report = await shopping;

        const pauses = report.runs.flatMap(({ course }) => course.pauses).filter(({ toMs }) => toMs > lostAtMs);
        const longestMs = Math.max(...pauses.map(({ fromMs, toMs }) => toMs - fromMs));
        console.log(`${what}: ${longestMs} ms without orders, ${report.runs[0]?.orders.placed} orders placed`);
        expect(report.runs.flatMap(({ mismatches, wrongAnswers }) => [...mismatches, ...wrongAnswers])).toEqual([]);
        // An order that is in flight when the client stops has an unknown outcome. All other orders must have
        // succeeded.
        expect(report.runs[0]?.orders.failed).toBe(0);
      } finally {
        stop.abort();
        await shopping;
        await network.repair(lost);
      }
    },
    240_000,
  );

  it('has neither lost nor duplicated an order after the network failures are repaired', async () => {
    const orders = (await readdir(folder, { recursive: true })).filter((file) => /client-\d+\.csv$/.test(file));
    const files = orders.map((file) => join(folder, file));

    const report = await store.verify(files);

    expect(report.violations).toEqual([]);
    expect(report.replicas.map(({ name }) => name)).toEqual(['order-1', 'order-2', 'order-3']);
    expect(report.orders).toBeGreaterThan(0);
  }, 120_000);

  /** Runs shoppers against these machines' frontends. When `stop` is aborted, they verify every order and exit. */
  async function shop(at: readonly number[], out: string, stop: AbortSignal): Promise<FleetReport> {
    const client = join(checkout, 'apps/client/dist/main.js');
    const args = [
      '--url',
      at.map(urlOf).join(','),
      '--clients',
      '4',
      '--requests',
      '50000',
      '--prob',
      '0.5',
      '--out',
      out,
    ];
    const child = network.spawn(undefined, [process.execPath, client, ...args, '--seconds', '200', '--json'], {
      cwd: checkout,
    });
    stop.addEventListener('abort', () => child.kill('SIGINT'), { once: true });
    let output = '';
    child.stdout?.on('data', (text) => (output += String(text)));
    await once(child, 'close');
    return JSON.parse(output) as FleetReport;
  }
});
