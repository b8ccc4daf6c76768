import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { backupScript, backupsIn, modeOf } from '../backup-script.js';
import { canRunContainers, ContainerEngine, ulimits } from '../containers/container-engine.js';
import { namedBlock, pageWith } from '../named-block.js';
import { until } from '../store-under-test.js';
import { Manual } from '../three-machines/manual.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

const checkout = join(import.meta.dirname, '../../../../');
const address = '10.0.0.1';
const client = ['node', 'apps/client/dist/main.js', '--no-out', '--requests', '20', '--prob', '0.5'];
/** `current` is built from the checkout, and `used` is the name that the manual gives it. */
const images = { current: 'localhost/current', used: 'docker.io/library/toystore' };
const shop = { currency: 'EUR', isRestocking: false };
const toyList = 'name,quantity,price\nrobot,3,10.00\nunicorn,0,5.00\n';

/** Runs a step of one deployment's procedures from the manual, and resolves to its output. */
type Follow = (step: string) => Promise<string>;

const isPossible = (await canCreateNamespaces()) && (await canRunContainers());
if (!isPossible)
  console.warn(
    'NO CONTAINERS: the image is not tested here. That takes root, iproute2, podman, runc and docker-compose.',
  );

(isPossible ? describe : describe.skip)('the store’s container image', () => {
  /** The operator's working directory, which stands in for the checkout. */
  let folder: string;
  let network: MachineNetwork;
  let engine: ContainerEngine;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-containers-'));
    network = await MachineNetwork.connect([address], '10.0.0.254');
    engine = await ContainerEngine.on(network, 1, folder);
    await engine.build(images.current, checkout);
    for (const name of ['docs', 'tools']) await symlink(join(checkout, name), join(folder, name));
    await writeFile(join(folder, 'toys.csv'), toyList);
  }, 1_200_000);
  afterEach(async () => {
    await engine.podman('rm', '--all', '--force', '--time=0');
    await engine.podman('volume', 'rm', '--all', '--force');
    for (const file of await readdir(folder))
      if (/^compose\.override|\.toystore$/.test(file)) await rm(join(folder, file));
  }, 300_000);
  afterAll(async () => {
    await engine?.stop();
    await network?.remove();
  }, 300_000);

  const use = (image: string) => engine.podman('tag', image, images.used);

  /** Returns a code block of the manual as a script, in which building the image selects the one that is built already. */
  function script(block: string): string {
    const build = `docker tag ${images.current} ${images.used}`;
    return backupScript(block, folder)
      .replace('git fetch && git checkout RELEASE && ', '')
      .replace(/docker build -t toystore \.|(docker )?compose build/, build)
      .replace('docker compose up --build', `${build} && docker compose up`);
  }

  async function request(host: string, path: string, body?: object): Promise<unknown> {
    const init = JSON.stringify(body ? { method: 'POST', body: JSON.stringify(body) } : {});
    const program = `fetch("http://${host}:8080${path}", { ...${init}, signal: AbortSignal.timeout(30000) })
      .then((response) => response.text()).then(console.log)`;
    return JSON.parse(await engine.shell(`node -e '${program}'`, folder));
  }

  async function sell(host = '127.0.0.1'): Promise<void> {
    expect(await request(host, '/orders', { name: 'tux', quantity: 1 })).toHaveProperty('data');
  }

  async function expectStock(name: string, quantity: number, host = '127.0.0.1'): Promise<void> {
    expect(await request(host, `/products/${name}`)).toMatchObject({ data: { quantity } });
  }

  const latest = (): string => backupsIn(folder).at(-1) ?? 'no backup';

  /** Checks that an export is valid and private, and resolves to its summary. */
  async function backupIn(path: string): Promise<{ orders: number }> {
    expect(modeOf(path)).toBe(0o600);
    const check = `node tools/lab/dist/main.js import ${path} --dry-run --json`;
    return JSON.parse(await engine.shell(check, checkout)) as { orders: number };
  }

  /** Follows the manual's commands for the status, an import and corrections. */
  async function expectToysManaged(follow: Follow, host = '127.0.0.1'): Promise<void> {
    expect(await follow('toys')).toMatch(/order-1 .*running/);
    expect(await request(host, '/products/tux')).toMatchObject({ data: { quantity: 40, price: 19.99 } });
    expect(await request(host, '/products/fox')).toMatchObject({ error: { code: 404 } });
  }

  /**
   * Follows the manual's procedure for a shop in euros without restocking: takes a backup, sells more, exports the
   * stopped store, and returns to the backup, which fails until the loss is accepted. `restore` resolves to the output of `verify`.
   */
  async function expectRestore(
    follow: Follow,
    restore: () => Promise<string>,
    { host = '127.0.0.1' } = {},
  ): Promise<void> {
    const expectSavedStock = () =>
      Promise.all(
        Object.entries({ tux: 39, robot: 3, unicorn: 0 }).map(([name, count]) => expectStock(name, count, host)),
      );
    await sell(host);
    await follow('backup');
    const saved = await backupIn(latest());
    await sell(host);
    await follow('stop');
    await follow('export');
    expect(saved).toMatchObject(shop);
    expect(await backupIn(join(folder, 'shop.toystore'))).toMatchObject({ ...shop, orders: saved.orders + 1 });

    await copyFile(latest(), join(folder, 'shop.toystore'));
    await expect(restore()).rejects.toThrow(/lacks 1 order[^]*\n {2}\/data\/(order[-\d]*\/)?orders\.csv/);
    await follow('accept-loss');
    expect(await restore()).toContain(`Every invariant holds: ${saved.orders} order`);
    await until('the store serves the saved stock', () => succeeds(expectSavedStock), 240_000);
    await untilSelling(() => sell(host));
    await follow('backup');
    expect(await backupIn(latest())).toMatchObject(shop);
    expect(backupsIn(folder)).toHaveLength(2);
  }

  describe('in one container', () => {
    const follow: Follow = (step) => engine.shell(script(`container-${step}`), folder);
    const open = () =>
      until('the store is open', async () => (await engine.podman('logs', 'toys')).includes('is open'), 240_000);

    it('runs a shop whose toys can be managed, backed up and restored', async () => {
      await follow('run');
      await open();

      await expectToysManaged(follow);
      await expectRestore(follow, async () => {
        await follow('restore');
        await open();
        return follow('verify');
      });
    }, 900_000);

    it('is upgraded, and keeps its orders and settings', async () => {
      await use(images.current);
      await engine.shell(/docker run .*/.exec(namedBlock('container-run'))?.[0] ?? '', folder);
      await open();
      await sell();

      await follow('backup');
      await follow('upgrade');
      await open();

      expect(await follow('upgrade-verify')).toContain('Every invariant holds: 1 order');
      await follow('backup');
      for (const file of backupsIn(folder)) expect(await backupIn(file)).toMatchObject({ ...shop, orders: 1 });
    }, 900_000);

    it("rejects a folder of the host until it has the manual's owner", async () => {
      const data = join(folder, 'data');
      await mkdir(data, { mode: 0o755 });
      const container = ['--volume', `${data}:/data`, images.current];
      await expect(engine.podman('run', '--rm', ...container)).rejects.toThrow(/10001[^]*group 0/);

      await engine.shell(namedBlock('container-folder').replace('/srv/toys', data), folder);

      await engine.podman('run', '--detach', '--name', 'toys', ...container);
      await open();
    }, 900_000);

    it('runs the whole store as an arbitrary user id, and its orders outlive the container', async () => {
      const start = (host: string) =>
        engine.podman(
          ...['run', '--detach', '--name', host, '--hostname', host, '--read-only', '--user', '123456:0'],
          ...['--volume', 'toys:/data', images.current],
        );
      const lab = (host: string, ...args: readonly string[]) =>
        engine.podman('exec', host, 'node', 'tools/lab/dist/main.js', ...args, '--data-dir', '/data', '--json');
      const open = (host: string) =>
        until(
          'the store is open',
          () =>
            lab(host, 'status').then(
              (text) => text.includes('"leader":"order-'),
              () => false,
            ),
          240_000,
        );

      await start('first');
      await open('first');
      await engine.podman('exec', 'first', ...client);
      const before = JSON.parse(await lab('first', 'verify')) as { orders: number };
      await engine.podman('kill', 'first');
      await engine.podman('rm', 'first');
      await start('second');
      await open('second');
      const after = JSON.parse(await lab('second', 'verify')) as { ok: boolean; orders: number };
      await engine.podman('stop', '--time', '30', 'second');

      expect(before.orders).toBeGreaterThan(0);
      expect([after.ok, after.orders]).toEqual([true, before.orders]);
      expect(await engine.podman('inspect', '--format', '{{.State.ExitCode}}', 'second')).toBe('0\n');
    }, 900_000);
  });

  describe('with the root compose.yaml', () => {
    const members = ['catalog', 'order-1', 'order-2', 'order-3'];
    // Each call is a new shell, and Compose finds its files without `-f`.
    const shell = (commands: string) => engine.shell(`unset CURRENCY RESTOCK\n${commands}`, folder);
    const follow: Follow = (step) => shell(script(`compose-${step}`));
    const addOverride = (text = namedBlock('compose-override')) =>
      writeFile(join(folder, 'compose.override.yaml'), text);

    async function addressOf(member: string): Promise<string> {
      const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}';
      return (await engine.podman('inspect', '--format', format, `toystore-${member}-1`)).trim();
    }

    beforeAll(async () => {
      const text = await readFile(join(checkout, 'compose.yaml'), 'utf8');
      await writeFile(
        join(folder, 'compose.yaml'),
        text.replace('&service\n', `$&  ulimits: ${JSON.stringify(ulimits)}\n`),
      );
    });

    it('runs a shop whose toys can be managed, and whose containers can be killed, recreated and restored', async () => {
      // Only the first start has the shop's settings.
      await shell(`export CURRENCY=EUR RESTOCK=off\n${script('compose-run')}`);
      await untilSelling(sell);
      await shell('docker compose rm --stop --force order-1');
      await untilSelling(sell);
      await shell('docker compose kill && docker compose rm --force && docker compose up --detach');
      await untilSelling(sell);
      await shell('docker compose exec -T frontend toystore verify --wait 60000');

      await expectToysManaged(follow);
      await expectRestore(follow, () => follow('import').then(() => follow('start')));
      await expect(follow('import')).rejects.toThrow('could still accept orders');
      await sell();
    }, 900_000);

    it('is upgraded from a new shell, and keeps the settings that the old shell gave it', async () => {
      await use(images.current);
      await shell('CURRENCY=EUR RESTOCK=off docker compose up --detach');
      await untilSelling(sell);

      expect(await follow('upgrade-settings')).toBe('EUR\noff\n');
      await addOverride();
      await follow('backup');
      const report = await follow('upgrade');

      expect(report).toContain(`Every invariant holds: ${(await backupIn(latest())).orders} order`);
      expect(await follow('upgrade-settings')).toBe('EUR\noff\n');
    }, 900_000);

    it('starts with only the toys of a mounted list', async () => {
      const line = /`(catalog: .*?)`/.exec(pageWith('compose-override'))?.[1] ?? '';
      await addOverride(namedBlock('compose-override').replace(/catalog: .*/, line));
      await follow('run');

      await until('the store serves', () => succeeds(() => expectStock('robot', 3)), 240_000);
      expect(await request('127.0.0.1', '/products/tux')).toMatchObject({ error: { code: 404 } });
    }, 900_000);

    it('sells again after the catalog and the replicas have rejoined the network with other addresses', async () => {
      await follow('run');
      await untilSelling(sell);

      for (const [index, member] of members.entries()) {
        const container = `toystore-${member}-1`;
        const other = (await addressOf(member)).replace(/\d+$/, String(200 + index));
        await engine.podman('network', 'disconnect', 'toystore_default', container);
        await engine.podman('network', 'connect', '--alias', member, '--ip', other, 'toystore_default', container);
      }

      await untilSelling(sell);
      expect(await shell('docker compose exec -T frontend toystore verify --wait 60000')).toContain('on 3 replicas');
    }, 900_000);

    it("advertises the catalog under its name, and refers a command in its container to the frontend's", async () => {
      await follow('run');
      await untilSelling(sell);
      const secret = (await shell('docker compose exec -T catalog cat /secret/cluster-secret')).trim();
      const program = `
        import { UndiciTransport } from "@toystore/contracts";
        import { HmacAuthenticator } from "@toystore/service";
        const signer = new HmacAuthenticator({ self: "lab", secret: "${secret}" });
        const baseUrl = "http://${await addressOf('catalog')}:8082";
        const transport = new UndiciTransport({ baseUrl, receiver: "catalog", sign: (call) => signer.sign(call) });
        console.log(String((await transport.request({ method: "GET", path: "/leader/status", deadlineMs: 30000 })).body));
        await transport.close();`;

      const status: unknown = JSON.parse(await engine.shell(`node --input-type=module -e '${program}'`, checkout));

      expect(status).toMatchObject({ leader: { url: 'http://catalog:8082' } });
      await expect(shell('docker compose exec -T catalog toystore status')).rejects.toThrow("frontend's container");
    }, 900_000);
  });

  it('is upgraded, managed and restored with the configuration files in docs/three-machines', async () => {
    const manual = new Manual();
    const machine = join(folder, 'machine');
    const place = (text: string) => text.replaceAll('/etc/toystore', machine);
    // The test runs only one of the three machines. Remove the others from the member lists, so that it has a quorum.
    const alone = (text: string) => text.replace(/,[\w-]+=http:\/\/10\.0\.0\.[23]:\d+;1/g, '');
    const asShop = (text: string) => text.replaceAll(/^# (?=CURRENCY=|RESTOCK=)/gm, '');
    await mkdir(machine);
    for (const name of ['store.env', 'catalog.env', 'machine.env', 'compose.yaml'])
      await writeFile(join(machine, name), asShop(place(alone(manual.file(`/etc/toystore/${name}`)))));
    const override = await engine.networkOverride(['order', 'catalog', 'frontend']);
    const shell = (commands: string) =>
      engine.shell(`${place(namedBlock('machines-compose'))}\n${commands}`, folder, [override]);
    const follow: Follow = (step) => shell(script(`machines-${step}`));
    await use(images.current);
    await shell('compose up --detach');
    await untilSelling(() => sell(address));

    await follow('backup');
    await follow('upgrade');
    await untilSelling(() => sell(address));

    expect((await backupIn(latest())).orders).toBeGreaterThan(0);
    await rm(latest());
    expect(await follow('upgrade-status')).toMatch(/order-1 .*running/);
    await expectToysManaged(follow, address);
    const restore = async (): Promise<string> => {
      await follow('check');
      await follow('import');
      return follow('start');
    };
    await expectRestore(follow, restore, { host: address });
    expect(await shell('compose exec -T order stat -c %a /data/shop.toystore')).toBe('600\n');
  }, 900_000);
});

function succeeds(attempt: () => Promise<unknown>): Promise<boolean> {
  return attempt().then(
    () => true,
    () => false,
  );
}

function untilSelling(sell: () => Promise<unknown>): Promise<void> {
  return until('shoppers can buy', () => succeeds(sell), 240_000);
}
