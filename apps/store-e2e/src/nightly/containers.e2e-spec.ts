import { copyFile, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { backupScript } from '../backup-script.js';
import { canRunContainers, ContainerEngine } from '../containers/container-engine.js';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';
import { Manual } from '../three-machines/manual.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
const address = '10.0.0.1';
const client = ['node', 'apps/client/dist/main.js', '--no-out', '--requests', '20', '--prob', '0.5'];

const isPossible = (await canCreateNamespaces()) && (await canRunContainers());
if (!isPossible)
  console.warn(
    'NO CONTAINERS: the image is not tested here. That takes root, iproute2, podman, runc and docker-compose.',
  );

(isPossible ? describe : describe.skip)('the store’s container image', () => {
  let folder: string;
  let network: MachineNetwork;
  let engine: ContainerEngine;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-containers-'));
    network = await MachineNetwork.connect([address], '10.0.0.254');
    engine = await ContainerEngine.on(network, 1, folder);
    await engine.build('docker.io/library/toystore', checkout);
  }, 1_200_000);
  afterAll(async () => {
    await engine?.stop();
    await network?.remove();
  }, 300_000);

  /**
   * Follows the manual's procedure: takes a backup, sells more, exports the stopped store, and returns to the
   * backup. `restore` resolves to the output of `verify`.
   */
  async function expectRestore(store: {
    readonly follow: (step: string) => Promise<string>;
    readonly shop: () => Promise<unknown>;
    readonly restore: () => Promise<string>;
  }): Promise<void> {
    const ordersIn = async (file: string): Promise<number> => {
      const check = `node tools/lab/dist/main.js import ${join(folder, file)} --dry-run --json`;
      return (JSON.parse(await engine.shell(check, checkout)) as { orders: number }).orders;
    };
    await store.follow('backup');
    const saved = await ordersIn('monday.toystore');
    await store.shop();
    await store.follow('stop');
    await store.follow('export');
    expect(saved).toBeGreaterThan(0);
    expect(await ordersIn('shop.toystore')).toBeGreaterThan(saved);

    await copyFile(join(folder, 'monday.toystore'), join(folder, 'shop.toystore'));
    expect(await store.restore()).toContain(`Every invariant holds: ${saved} order`);
    await untilSelling(store.shop);
  }

  it('backs up and restores the store in one container', async () => {
    const follow = (step: string) => engine.shell(backupScript(`container-${step}`, folder), checkout);
    const shop = () => engine.podman('exec', 'toys', ...client);
    const open = () =>
      until('the store is open', async () => (await engine.podman('logs', 'toys')).includes('is open'), 240_000);
    await engine.podman('run', '--rm', '--detach', '--name', 'toys', '--volume', 'toys:/data', 'toystore');
    await open();
    await shop();

    await expectRestore({
      follow,
      shop,
      restore: () =>
        follow('restore')
          .then(open)
          .then(() => follow('verify')),
    });
    await follow('stop');
    await engine.podman('volume', 'rm', '--force', 'toys');
  }, 900_000);

  it('runs the whole store as an arbitrary user id, and its orders outlive the container', async () => {
    const start = (host: string) =>
      engine.podman(
        ...['run', '--detach', '--name', host, '--hostname', host, '--read-only', '--user', '123456:0'],
        ...['--volume', 'toys:/data', 'toystore'],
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

  it('runs one service in each container of compose.yaml, and the containers can be killed, recreated and restored', async () => {
    const names = ['catalog', 'order-1', 'order-2', 'order-3', 'frontend'];
    const files = [join(checkout, 'compose.yaml'), await engine.networkOverride(names)];
    const shop = () => engine.compose(files, 'exec', '-T', 'frontend', ...client, '--json');

    await engine.compose(files, 'up', '--detach', '--no-build');
    await untilSelling(shop);
    await engine.compose(files, 'rm', '--stop', '--force', 'order-1');
    await shop();
    await engine.compose(files, 'kill');
    await engine.compose(files, 'rm', '--force');
    await engine.compose(files, 'up', '--detach', '--no-build');
    await untilSelling(shop);
    const follow = (step: string) => engine.shell(backupScript(`compose-${step}`, folder), checkout, files);
    await expectRestore({ follow, shop, restore: () => follow('import').then(() => follow('start')) });
    await expect(follow('import')).rejects.toThrow('could still accept orders');
    await shop();
    await engine.compose(files, 'down', '--volumes', '--remove-orphans');
  }, 900_000);

  it('runs and is restored with the configuration files in docs/three-machines', async () => {
    const manual = new Manual();
    const place = (text: string) => text.replaceAll('/etc/toystore', folder);
    // The test runs only one of the three machines. Remove the others from the member lists, so that it has a quorum.
    const alone = (text: string) => text.replace(/,[\w-]+=http:\/\/10\.0\.0\.[23]:\d+;1/g, '');
    for (const name of ['store.env', 'catalog.env', 'machine.env', 'compose.yaml'])
      await writeFile(join(folder, name), place(alone(manual.file(`/etc/toystore/${name}`))));
    const files = [join(folder, 'compose.yaml'), await engine.networkOverride(['order', 'catalog', 'frontend'])];
    const settings = ['--env-file', join(folder, 'machine.env')];
    const shop = () =>
      engine.compose(files, ...settings, 'exec', '-T', 'frontend', ...client, '--url', `http://${address}:8080`);
    const abbreviation = place(namedBlock('machines-compose'));
    const follow = (step: string) =>
      engine.shell(`${abbreviation}\n${backupScript(`machines-${step}`, folder)}`, checkout, files.slice(1));

    await engine.compose(files, ...settings, 'up', '--detach', '--no-build');
    await untilSelling(shop);
    await expectRestore({ follow, shop, restore: () => follow('import').then(() => follow('start')) });
    await engine.compose(files, ...settings, 'down', '--volumes', '--remove-orphans');
  }, 900_000);
});

function untilSelling(shop: () => Promise<unknown>): Promise<void> {
  return until(
    'shoppers can buy',
    () =>
      shop().then(
        () => true,
        () => false,
      ),
    240_000,
  );
}
