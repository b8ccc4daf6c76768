import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type ClusterView, parseDto, ProblemDetails } from '@toystore/contracts';
import { type AcknowledgedOrder, parseOrderRecords } from '@toystore/lab';
import { metStall } from '../stalls.js';
import { until } from '../store-under-test.js';
import { Manual } from '../three-machines/manual.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

jest.setTimeout(300_000);

const nginx = '/usr/sbin/nginx';
const shippedFile = join(import.meta.dirname, '../../../../docs/store/nginx.conf');
const orphanGuard = new URL('../../../../tools/lab/preload/orphan-guard.mjs', import.meta.url).href;
const machines = [1, 2, 3];
const kinds = ['order', 'catalog', 'frontend'];
const processesOf = (machine: number): string[] => kinds.map((kind) => `${kind}-${machine}`);
const addressOf = (machine: number): string => `10.0.0.${machine}`;
/** The limit leaves room for a failover on a busy machine, and is below the 12 s of the proxy's second attempt. */
const delayMsMax = 9_000;

interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** The response time, or 0 if the test machine stalled meanwhile. */
  readonly delayMs: number;
}

const longestMs = (replies: readonly Reply[]): number => Math.round(Math.max(...replies.map(({ delayMs }) => delayMs)));
const failuresIn = (replies: readonly Reply[]): string[] =>
  replies.filter(({ status, delayMs }) => status !== 200 && delayMs > 0).map(({ body }) => body);

const isPossible = existsSync(nginx) && (await canCreateNamespaces());
if (!isPossible) console.warn('NO NGINX: the load balancer is not tested here. That takes root, iproute2 and nginx.');

(isPossible ? describe : describe.skip)('three machines behind docs/store/nginx.conf', () => {
  /** The processes of the store, keyed by names such as `order-1`. */
  const services = new Map<string, ChildProcess>();
  /** The latest reply to each order. An order is identified by its note. */
  const orders = new Map<string, Reply>();
  let folder: string;
  let network: MachineNetwork;
  let proxy: ChildProcess | undefined;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-balancer-'));
    // The last toys are on the second page of the list.
    const toys = ['tux', 'ball/bat', ...Array.from({ length: 1000 }, (_, number) => `toy-${number}`)];
    await writeFile(
      join(folder, 'toys.csv'),
      `name,quantity,price\n${toys.map((toy) => `${toy},1000000,1\n`).join('')}`,
    );
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (use) => `${use}_temp_path ${folder}/${use};`,
    );
    // The second server lets the test reach the first, because a Unix socket is not confined to a network namespace.
    await writeFile(
      join(folder, 'nginx.conf'),
      `daemon off; user root; worker_processes 2; pid ${folder}/nginx.pid; error_log ${folder}/error.log; events { }
      http {
        access_log off; ${temporary.join(' ')}
        include ${shippedFile};
        server { listen unix:${folder}/shop; location / { proxy_pass http://127.0.0.1:80; } }
      }`,
    );
    network = await MachineNetwork.connect(machines.map(addressOf), addressOf(254));
    proxy = network.spawn(undefined, [nginx, '-e', 'stderr', '-c', join(folder, 'nginx.conf')], { cwd: folder });
    proxy.stderr?.pipe(process.stderr);
    await until('nginx listens', () => Promise.resolve(existsSync(join(folder, 'shop'))));
  });

  beforeEach(async () => {
    for (const machine of machines) for (const kind of kinds) startIfDead(kind, machine);
    const served = new Set<string>();
    await until(
      'every frontend receives requests, and sees every member running',
      async () => {
        const view = await cluster();
        const members = [...(view?.replicas ?? []), ...(view?.catalog ?? [])];
        if (view !== undefined && members.every(({ commitIndex }) => commitIndex != null)) served.add(view.frontend);
        return served.size === machines.length;
      },
      240_000,
    );
    await until('an order is placed', async () => (await order()).status === 200);
    await until('toys are listed', async () => (await send('/products?page=2')).status === 200);
  });

  afterEach(async () => {
    for (const service of services.values()) service.kill('SIGCONT');
    for (const machine of machines) await network.repair(machine);
  });

  afterAll(async () => {
    await Promise.all([...services.values()].map((service) => end(service, 'SIGKILL')));
    await end(proxy, 'SIGTERM');
    await network?.remove();
    await rm(folder, { recursive: true, force: true });
  });

  function isRunning(child: ChildProcess | undefined): child is ChildProcess {
    return child !== undefined && (child.exitCode ?? child.signalCode) === null;
  }

  async function end(child: ChildProcess | undefined, signal: NodeJS.Signals): Promise<void> {
    if (isRunning(child) && child.kill(signal)) await once(child, 'exit');
  }

  function startIfDead(kind: string, machine: number): void {
    if (isRunning(services.get(`${kind}-${machine}`))) return;
    const dataDir = join(folder, `machine-${machine}`);
    const { command, env, cwd } = new Manual().start(kind, { machine, address: addressOf(machine), dataDir });
    const own = { TOYS_CSV: join(folder, 'toys.csv'), LOG_LEVEL: 'silent', NODE_OPTIONS: `--import=${orphanGuard}` };
    services.set(`${kind}-${machine}`, network.spawn(machine, command, { env: { ...env, ...own }, cwd }));
  }

  function signal(names: readonly string[], name: NodeJS.Signals): void {
    for (const each of names) services.get(each)?.kill(name);
  }

  async function send(path: string, body?: object, headers: IncomingHttpHeaders = {}): Promise<Reply> {
    const sentAtMs = performance.now();
    const method = body === undefined ? 'GET' : 'POST';
    const sent = request({ socketPath: join(folder, 'shop'), path, method, headers, agent: false });
    const [response] = (await once(sent.end(body && JSON.stringify(body)), 'response')) as [IncomingMessage];
    const reply = { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
    return { ...reply, delayMs: metStall(sentAtMs) ? 0 : performance.now() - sentAtMs };
  }

  function dataOf<T>({ body }: Reply): T {
    return (JSON.parse(body) as { data: T }).data;
  }

  async function cluster(): Promise<ClusterView | undefined> {
    const reply = await send('/lab/cluster');
    return reply.status === 200 ? dataOf<ClusterView>(reply) : undefined;
  }

  /** Sends an order once, by default without an Idempotency-Key. */
  async function order(note: string = randomUUID(), headers: IncomingHttpHeaders = {}): Promise<Reply> {
    const reply = await send('/orders', { name: 'tux', quantity: 1, note }, headers);
    orders.set(note, reply);
    return reply;
  }

  async function timeoutCount(): Promise<number> {
    return (await readFile(join(folder, 'error.log'), 'utf8')).match(/timed out .*"POST \/orders/g)?.length ?? 0;
  }

  it.each(['', '/toys'])(
    'serves a toy with a slash in its name, and links to the next page, under "%s/"',
    async (prefix) => {
      const [toy, list] = [await send(`${prefix}/products/ball%2Fbat`), await send(`${prefix}/products?page=1`)];

      expect(dataOf(toy)).toMatchObject({ name: 'ball/bat' });
      expect(list.headers['link']).toBe(`<${prefix}/products?page=2>; rel="next"`);
    },
  );

  it('forwards the Idempotency-Key of a client', async () => {
    const [first, second] = [
      await order('keyed', { 'idempotency-key': '"a key"' }),
      await order('keyed', { 'idempotency-key': '"a key"' }),
    ];

    expect([second.body, second.headers['idempotency-key']]).toEqual([first.body, '"a key"']);
  });

  /** Lets shoppers order and read while `fail` takes effect. Prints the delays, and returns the replies. */
  async function shopDuring(what: string, fail: () => void | Promise<void>): Promise<Reply[]> {
    const [placed, read]: [Reply[], Reply[]] = [[], []];
    let isShopping = true;
    const shop = async (replies: Reply[], visit: () => Promise<Reply>): Promise<void> => {
      for (; isShopping; await sleep(100)) replies.push(await visit());
    };
    const readToy = (): Promise<Reply> => send('/products/tux');
    const shoppers = machines.flatMap(() => [shop(placed, order), shop(placed, order), shop(read, readToy)]);
    try {
      await until('the proxy has connections to every frontend', () => Promise.resolve(placed.length > 30));
      await fail();
      // Shop until the proxy has tried the failed machine again, which it does 5 s after each failure.
      await sleep(12_000);
    } finally {
      isShopping = false;
      await Promise.all(shoppers);
    }
    const summary = (replies: Reply[]): string =>
      `${replies.length} within ${longestMs(replies)} ms, of which ${replies.filter(({ delayMs }) => delayMs > 1_000).length} took over 1 s and ${failuresIn(replies).length} failed`;
    console.log(`${what}. Orders: ${summary(placed)}. Reads: ${summary(read)}.`);
    return [...placed, ...read];
  }

  /** The machines that lead the order replicas and the catalogs. */
  async function leadingMachines(): Promise<number[]> {
    let leaders: number[] = [];
    await until('both groups have a leader', async () => {
      const view = await cluster();
      const members = [...(view?.replicas ?? []), ...(view?.catalog ?? [])];
      leaders = members.filter(({ role }) => role === 'leader').map(({ id }) => Number(id.at(-1)));
      return leaders.length === 2;
    });
    return leaders;
  }

  it.each<[string, (machine: number) => void | Promise<void>]>([
    ['its packets are silently dropped', (machine) => network.dropPackets(machine)],
    ['its cable is pulled', (machine) => network.pullCable(machine)],
    ['its processes are killed', (machine) => signal(processesOf(machine), 'SIGKILL')],
    ['its processes are frozen', (machine) => signal(processesOf(machine), 'SIGSTOP')],
  ])(
    'fails no request, and delays shoppers by a few seconds at most, when a machine without a leader dies: %s',
    async (what, fail) => {
      const leaders = await leadingMachines();

      const replies = await shopDuring(what, () => fail(machines.find((machine) => !leaders.includes(machine)) ?? 0));

      expect(longestMs(replies)).toBeLessThan(delayMsMax);
      expect(failuresIn(replies)).toEqual([]);
    },
  );

  // The store itself may reject requests while it elects leaders. The last test checks the statuses of those orders.
  it("delays shoppers by a few seconds at most when the order leader's machine dies", async () => {
    const [leader = 0] = await leadingMachines();

    const replies = await shopDuring("the leader's packets are dropped", () => network.dropPackets(leader));

    expect(longestMs(replies)).toBeLessThan(delayMsMax);
    await until('an order is placed', async () => (await order()).status === 200);
  });

  it('places orders that wait for a leader for longer than the first attempt, and serves toys meanwhile', async () => {
    const replicas = machines.map((machine) => `order-${machine}`);
    const timeoutsBefore = await timeoutCount();
    signal(replicas, 'SIGSTOP');

    const waiting = [...machines, ...machines].map(() => order());
    await until(
      'every first attempt has timed out',
      async () => (await timeoutCount()) >= timeoutsBefore + waiting.length,
    );
    const toy = await send('/products/tux');
    signal(replicas, 'SIGCONT');

    expect(toy.status).toBe(200);
    expect((await Promise.all(waiting)).map(({ status }) => status)).toEqual(waiting.map(() => 200));
  });

  it('responds with 504 and a key for the retry, if only the second attempt is known to have placed nothing', async () => {
    await Promise.all(machines.map((machine) => end(services.get(`order-${machine}`), 'SIGKILL')));

    const unknown = await order('retried');
    for (const machine of machines) startIfDead('order', machine);

    expect([unknown.status, unknown.headers['content-type']]).toEqual([504, 'application/problem+json']);
    expect(parseDto(ProblemDetails, JSON.parse(unknown.body))).toMatchObject({
      ok: true,
      value: { type: 'urn:toystore:problem:outcome-unknown' },
    });
    const key = { 'idempotency-key': unknown.headers['idempotency-key'] };
    await until('the retry is placed', async () => (await order('retried', key)).status === 200);
  });

  it('forwards the 503 of a first attempt', async () => {
    await Promise.all(machines.map((machine) => end(services.get(`catalog-${machine}`), 'SIGKILL')));

    await until('an order is rejected', async () => (await order()).status === 503);
  });

  it('has placed every acknowledged order once, no order twice, and no rejected order', async () => {
    const last = dataOf<{ order_number: number }>(await order()).order_number;
    const numbers = new Map<string | undefined, number[]>();
    const csv = join(folder, `machine-${machines[0]}`, 'order', 'orders.csv');
    const stored = async (): Promise<readonly AcknowledgedOrder[]> =>
      parseOrderRecords(await readFile(csv, 'utf8'), csv);

    await until('orders.csv has the last order', async () => (await stored()).length > last);

    for (const { note, number } of await stored()) numbers.set(note, [...(numbers.get(note) ?? []), number]);
    const wrong = [...orders].filter(([note, reply]) => {
      const found = numbers.get(note) ?? [];
      if (reply.status === 200) return found.join() !== String(dataOf<{ order_number: number }>(reply).order_number);
      return found.length > (reply.status === 504 ? 1 : 0);
    });
    expect(wrong).toEqual([]);
  });
});
