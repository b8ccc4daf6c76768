import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Deployment, machines } from '../three-machines/deployment.js';
import { canCreateNamespaces } from '../three-machines/network-namespaces.js';

const checkout = join(import.meta.dirname, '../../../../');

const isPossible = await canCreateNamespaces();
if (!isPossible)
  console.warn('NO NETWORK NAMESPACES: the store on three machines is not tested here. That takes root and iproute2.');

(isPossible ? describe : describe.skip)('a store set up with the files in docs/three-machines', () => {
  let store: Deployment;

  beforeAll(async () => {
    store = await Deployment.create();
    for (const machine of machines) await store.start(machine);
    await store.untilServing(machines);
  }, 300_000);
  afterAll(() => store.remove(), 60_000);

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
});
