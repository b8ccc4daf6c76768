import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { ClusterView } from '@toystore/contracts';
import { entriesBehind, type StatusReport, type VerifyReport } from '@toystore/lab';
import type { FleetReport } from '@toystore/report';
import { until } from '../store-under-test.js';
import { Manual } from '../three-machines/manual.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
const lab = join(checkout, 'tools/lab/dist/main.js');
const machines = [1, 2, 3];
/** The machine that replaces a failed one. */
const spare = 4;
const addressOf = (machine: number): string => `10.0.0.${machine}`;
const urlOf = (machine: number): string => `http://${addressOf(machine)}:8080`;
/** The growth of the committed log that the test takes as proof that orders are being placed. */
const entriesOfSomeOrders = 30;

/** Restock quickly, so that orders can fail only because of lost machines and not for lack of stock. */
const endlessStock = { RESTOCK_INTERVAL_MS: '200', RESTOCK_LEVEL: '1000000' };
/** Ends each service when the test process ends, even if the test is killed. */
const endsWithTheTest = {
  NODE_OPTIONS: `--import=${new URL('../../../../tools/lab/preload/orphan-guard.mjs', import.meta.url).href}`,
};

const isPossible = await canCreateNamespaces();
if (!isPossible)
  console.warn('NO NETWORK NAMESPACES: the store on three machines is not tested here. That takes root and iproute2.');

(isPossible ? describe : describe.skip)('a store set up with the files in docs/three-machines', () => {
  const manual = new Manual();
  /** The service processes of each machine, keyed by the last octet of its address. */
  const services = new Map<number, readonly ChildProcess[]>();
  let folder: string;
  let network: MachineNetwork;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-machines-'));
    await writeFile(join(folder, 'store.env'), manual.file('/etc/toystore/store.env'));
    network = await MachineNetwork.connect([...machines, spare].map(addressOf), addressOf(254));
    for (const machine of machines) await start(machine);
    for (const machine of machines) {
      await until(
        `the frontend of machine ${machine} is ready`,
        async () => (await read(machine, '/health/ready')) !== undefined,
        240_000,
      );
    }
  }, 300_000);
  afterAll(async () => {
    for (const machine of services.keys()) await end(machine, 'SIGKILL');
    await network?.remove();
    await rm(folder, { recursive: true, force: true });
  }, 60_000);

  /** Starts the three processes of a machine. `place` is the last octet of its address. */
  async function start(place: number, { machine = place, by = manual } = {}): Promise<void> {
    const dataDir = join(folder, `machine-${place}`);
    await mkdir(dataDir, { recursive: true });
    const started = ['order', 'catalog', 'frontend'].map((name) => {
      const { command, env, cwd } = by.start(name, { machine, address: addressOf(place), dataDir });
      const service = network.spawn(place, command, { env: { ...env, ...endlessStock, ...endsWithTheTest }, cwd });
      const log = createWriteStream(join(dataDir, `${name}.log`), { flags: 'a' });
      service.stdout?.pipe(log);
      service.stderr?.pipe(log);
      return service;
    });
    services.set(place, started);
  }

  async function end(place: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const running = (services.get(place) ?? []).filter(({ exitCode, signalCode }) => (exitCode ?? signalCode) === null);
    await Promise.all(running.map((service) => (service.kill(signal), once(service, 'exit'))));
  }

  /** Runs a Node.js program in the network namespace that connects the simulated machines. Resolves to its output. */
  async function runAtSwitch(...args: readonly string[]): Promise<string> {
    const child = network.spawn(undefined, [process.execPath, ...args], { cwd: checkout });
    let output = '';
    child.stdout?.on('data', (text) => (output += String(text)));
    child.stderr?.on('data', (text) => (output += String(text)));
    await once(child, 'close');
    return output;
  }

  /** Returns the parsed body of a successful response from the machine's frontend, and otherwise undefined. */
  async function read(machine: number, path: string): Promise<unknown> {
    const program = `fetch('${urlOf(machine)}${path}', { signal: AbortSignal.timeout(5000) })
      .then(async (answer) => answer.ok && console.log(await answer.text()), () => undefined)`;
    const text = await runAtSwitch('--eval', program);
    return text === '' ? undefined : JSON.parse(text);
  }

  async function clusterSeenFrom(machine: number): Promise<ClusterView | undefined> {
    return ((await read(machine, '/lab/cluster')) as { data: ClusterView } | undefined)?.data;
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

    const output = await runAtSwitch('--input-type=module', '--eval', program);

    expect(addresses).toHaveLength(9);
    expect(output.trim().split('\n')).toEqual(addresses.map(() => '200'));
  });

  it('reports its order and catalog leaders to `lab status` run on another machine', async () => {
    const output = await runAtSwitch(lab, 'status', '--env', join(folder, 'store.env'), '--json');

    const report = JSON.parse(output) as StatusReport;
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

    const output = await runAtSwitch(
      lab,
      'verify',
      '--env',
      join(folder, 'store.env'),
      '--wait',
      '60000',
      '--json',
      '--orders',
      ...files,
    );

    const report = JSON.parse(output) as VerifyReport;
    expect(report.violations).toEqual([]);
    expect(report.replicas.map(({ name }) => name)).toEqual(['order-1', 'order-2', 'order-3']);
    expect(report.orders).toBeGreaterThan(0);
  }, 120_000);

  it('replaces a destroyed machine with a new one', async () => {
    const changed = manual.afterReplacement();
    await writeFile(join(folder, 'store.env'), changed.file('/etc/toystore/store.env'));
    const status = async (): Promise<StatusReport> =>
      JSON.parse(await runAtSwitch(lab, 'status', '--env', join(folder, 'store.env'), '--json')) as StatusReport;
    const hasAll = (report: StatusReport, ...numbers: readonly number[]): boolean =>
      numbers
        .flatMap((number) => [`order-${number}`, `catalog-${number}`])
        .map((name) => report.services.find((service) => service.name === name))
        .every((service) => service?.appliedIndex != null && entriesBehind(service, report.services) === 0);

    await end(3, 'SIGKILL');
    for (const machine of [1, 2]) {
      await end(machine, 'SIGTERM');
      await start(machine, { by: changed });
      await until(`machine ${machine} has caught up`, async () => hasAll(await status(), 1, 2), 240_000);
    }
    await start(spare, { machine: 3, by: changed });
    await until('the new machine has caught up', async () => hasAll(await status(), 1, 2, 3), 240_000);

    const output = await runAtSwitch(lab, 'verify', '--env', join(folder, 'store.env'), '--wait', '60000', '--json');
    expect(JSON.parse(output)).toMatchObject({ ok: true, violations: [] });
  }, 900_000);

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
