import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { until } from '../store-under-test.js';
import { canCreateNamespaces, MachineNetwork } from '../three-machines/network-namespaces.js';

const machines = [1, 2, 3];
const switchAddress = '10.0.0.254';
const receiver = `
  const socket = require('node:dgram').createSocket('udp4').on('message', (text) => process.send(String(text)));
  socket.bind(9000, '${switchAddress}', () => process.send('listening'));
  process.on('disconnect', () => socket.close());`;
const sender = `
  const socket = require('node:dgram').createSocket('udp4');
  socket.send(process.argv[1], 9000, '${switchAddress}', () => socket.close());`;

((await canCreateNamespaces()) ? describe : describe.skip)('the network of the tests with three machines', () => {
  let network: MachineNetwork;

  beforeAll(async () => {
    network = await MachineNetwork.connect(
      machines.map((machine) => `10.0.0.${machine}`),
      switchAddress,
    );
  });

  afterAll(() => network?.remove());

  async function runOn(machine: number, ...command: string[]): Promise<void> {
    const [program, ...args] = network.commandOn(machine, command);
    await promisify(execFile)(program, args);
  }

  it.each(machines)('delivers nothing to the shoppers while the packets of machine %i are dropped', async (machine) => {
    const received: unknown[] = [];
    const shopper = network.spawn(undefined, [process.execPath, '-e', receiver], { cwd: tmpdir() });
    shopper.on('message', (message) => received.push(message));
    const send = (text: string): Promise<void> => runOn(machine, process.execPath, '-e', sender, text);
    const arrival = (text: string): Promise<unknown> =>
      until(`"${text}" arrives`, () => Promise.resolve(received.includes(text)));
    // This also discards the packets that wait for an ARP reply, which would otherwise arrive after the repair.
    const forgetNeighbours = (): Promise<void> => runOn(machine, 'ip', 'neighbour', 'flush', 'dev', 'eth0');
    try {
      await arrival('listening');
      await send('before');
      await arrival('before');

      await network.dropPackets(machine);
      await send('to a known neighbour');
      await forgetNeighbours();
      await send('after an ARP request');
      await forgetNeighbours();
      await network.repair(machine);
      await send('repaired');
      await arrival('repaired');

      expect(received).toEqual(['listening', 'before', 'repaired']);
    } finally {
      if (shopper.kill()) await once(shopper, 'exit');
    }
  });
});
