import { mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { canRunContainers, ContainerEngine } from '../containers/container-engine.js';
import { until } from '../store-under-test.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

const checkout = join(import.meta.dirname, '../../../../');
/** Unlike Docker, Podman would otherwise mount a writable /tmp. */
const restricted = '--read-only --read-only-tmpfs=false --user 123456:0';
const command = `docker run --rm ${restricted} --entrypoint toystore`;
const list = 'name,quantity,price\nBär,7,1.50\n';

const isPossible = (await canCreateNamespaces()) && (await canRunContainers());
if (!isPossible)
  console.warn(
    'NO CONTAINERS: the toystore command is not tested here. That takes root, iproute2, podman, runc and docker-compose.',
  );

(isPossible ? describe : describe.skip)('the image’s toystore command, with a read-only root and any user id', () => {
  let folder: string;
  let network: MachineNetwork;
  let engine: ContainerEngine;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-command-'));
    network = await MachineNetwork.connect(['10.0.0.1'], '10.0.0.254');
    engine = await ContainerEngine.on(network, 1, folder);
    await engine.build('docker.io/library/toystore', checkout);
    await writeFile(join(folder, 'toys.csv'), list);
    await writeFile(join(folder, 'latin1.csv'), list.replace('Bär', 'Löwe'), 'latin1');
  }, 1_200_000);
  // The containers share one network, so a leftover would occupy the next test's ports.
  afterEach(() => engine.podman('rm', '--all', '--force', '--time=0'), 120_000);
  afterAll(async () => {
    await engine?.stop();
    await network?.remove();
  }, 300_000);

  const shell = (script: string) => engine.shell(script, folder);
  /** Resolves to both output streams, followed by the exit code. */
  const outcome = (script: string) => shell(`{ ${script}; } 2>&1; echo "exit $?"`);
  const untilSelling = (container: string) =>
    until(
      'the store accepts orders',
      async () => (await outcome(`docker exec ${container} toystore status --check`)).endsWith('exit 0\n'),
      240_000,
    );

  it('operates the whole store on /data, while the lab’s main module keeps its default', async () => {
    const id = '3f9c0a1b7d2e';
    await shell(`docker run --detach --name toys --hostname ${id} ${restricted} -e RESTOCK=off -v toys:/data toystore`);
    await untilSelling('toys');

    await shell('docker exec -i toys toystore toys import - < toys.csv');
    await shell('docker exec -i toys toystore toys import - --encoding windows-1252 < latin1.csv');
    expect(await shell('docker exec toys toystore toys export -')).toMatch(/Bär,7,1\.50[^]*Löwe,7,1\.50/);
    expect(await outcome('docker exec toys toystore toys import - < toys.csv')).toMatch(/only with -i\.\nexit 2/);
    expect(await outcome('docker exec -i toys toystore toys import - --env /dev/stdin < toys.csv')).toMatch(
      /both the toy list and the settings.*\nexit 2/,
    );
    expect(await shell('docker logs toys')).toContain(`docker exec ${id} toystore kill leader  `);
    expect(await outcome('docker exec toys node tools/lab/dist/main.js status')).toMatch(
      /No store is running on \/opt\/toystore\/data\/var.*\nexit 1/,
    );

    await shell('docker exec toys toystore export - > live.toystore && docker stop -t 30 toys');
    await shell(`${command} -v toys:/data toystore export - --offline > shop.toystore`);
    const restored = await shell(`${command} -i -v toys:/data toystore import - --replace --json < shop.toystore`);
    expect(JSON.parse(restored)).toMatchObject({ dataDir: '/data', isRestocking: false, replaced: {} });
  }, 900_000);

  it('takes its settings from a service’s container', async () => {
    const settings = [
      'MEMBERS=order-1=http://127.0.0.1:8091;1',
      'CATALOG_URL=http://127.0.0.1:8082',
      `CLUSTER_SECRET=${'s'.repeat(32)}`,
      'CURRENCY=EUR',
      'RESTOCK=off',
      'NODE_OPTIONS=--max-old-space-size=128',
    ];
    await writeFile(join(folder, 'store.env'), settings.join('\n'));
    // A variable with several lines could not be passed through a file of settings.
    const service = `--env-file store.env -e 'NOTE=two\nlines' -v shop:/data`;
    const start = (name: string, own: string) =>
      shell(
        `docker run --detach --name ${name} ${restricted} ${service} -e DATA_DIR=/data/${name} ${own} toystore apps/${name}/dist/main.js`,
      );
    await start('catalog', '-e MEMBERS=');
    await start('order', '-e NODE_ID=order-1');
    await start('frontend', '-e HOST=127.0.0.1');
    await untilSelling('frontend');

    expect(await shell('docker exec -i frontend toystore toys import - < toys.csv')).toContain('1 toy was added');
    expect(await shell('docker exec order toystore verify --data-dir /data')).toContain('Every invariant holds');
    expect(await outcome('docker exec catalog toystore status')).toMatch(/frontend's container\.\nexit 2/);
    await shell('docker exec -i catalog toystore status --check --env /dev/stdin < store.env');
    expect(await outcome('docker exec frontend toystore up')).toMatch(/supervisor.*\nexit 2/);
    await shell('docker exec frontend toystore export - > live.toystore');
    await shell('docker exec -i catalog toystore import - --dry-run < live.toystore');
    expect(await outcome('docker exec -i frontend toystore import - < live.toystore')).toMatch(/--data-dir.*\nexit 2/);
    const restore = 'import - --replace --data-dir /data';
    expect(await outcome(`docker exec -i order toystore ${restore} < live.toystore`)).toContain('is running on /data');

    await shell('docker stop -t 30 frontend order catalog');
    await shell(`${command} ${service} toystore export - --offline --data-dir /data > shop.toystore`);
    const importWith = (own: string) => `${command} -i ${service} ${own} toystore ${restore} --json < shop.toystore`;
    expect(await outcome(importWith('-e RESTOCK=on'))).toContain('Remove RESTOCK from');
    expect(await outcome(importWith('-e CURRENCY=USD'))).toContain('Remove CURRENCY from');
    expect(JSON.parse(await shell(importWith('')))).toMatchObject({ currency: 'EUR', isRestocking: false });
  }, 900_000);

  it('exits on a signal as the container’s first process, and lets up stop gracefully', async () => {
    const detached = `docker run --detach ${restricted} --entrypoint toystore`;
    await shell(`${detached} -i --name waiting toystore toys import -`);
    await shell(`${detached} --name selling toystore up`);
    await untilSelling('selling');

    // The signal is repeated, because the kernel drops one that arrives before the command has loaded.
    const repeat = 'while docker kill --signal TERM waiting; do sleep 1; done >/dev/null';
    expect(await shell(`${repeat}; docker wait waiting`)).toBe('143\n');
    expect(await shell('docker stop -t 60 selling >/dev/null; docker wait selling')).toBe('0\n');
    expect(await shell('docker logs selling')).toContain('Everything has stopped.');
  }, 600_000);

  it('starts the demo without a writable temporary folder', async () => {
    await shell(`docker run --detach --name demo ${restricted} --entrypoint toystore toystore demo`);

    await until('the tour starts', async () => (await shell('docker logs demo')).includes('\n1. '), 240_000);
    await shell('docker stop -t 60 demo');
  }, 600_000);

  it('shows CONTAINER instead of a host name that is not the container’s id', async () => {
    expect(await outcome(`${command} --hostname shop toystore status`)).toContain('docker exec CONTAINER toystore ');
  }, 120_000);

  it.each([
    ['the whole store', 'toystore'],
    ['a catalog', `-e DATA_DIR=/data -e CLUSTER_SECRET=${'s'.repeat(32)} toystore apps/catalog/dist/main.js`],
    ['a frontend', '-e CLUSTER_SECRET_FILE=/data/secret toystore apps/frontend/dist/main.js'],
    ['an import', '--entrypoint toystore toystore import -'],
  ])(
    'names the user id and group 0 if %s cannot write to the volume',
    async (_, rest) => {
      await mkdir(join(folder, 'locked'), { recursive: true, mode: 0o755 });

      expect(await outcome(`docker run --rm ${restricted} -v ${folder}/locked:/data ${rest}`)).toMatch(
        /user id 123456 in group 0[^]*exit [12]\n$/,
      );
    },
    120_000,
  );

  it('comes with the licence', async () => {
    expect(await shell(`docker run --rm ${restricted} --entrypoint cat toystore LICENSE`)).toBe(
      await readFile(join(checkout, 'LICENSE'), 'utf8'),
    );
  }, 120_000);
});
