import { afterEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { findFreeBasePort, requireFreePorts } from './free-ports.js';
import { portBlock, portOwners } from './port-block.js';

let occupant: Server | undefined;

afterEach(async () => {
  if (occupant !== undefined) await new Promise((resolve) => occupant?.close(resolve));
  occupant = undefined;
});

async function occupy(port: number): Promise<void> {
  occupant = createServer().listen({ port, host: '127.0.0.1' });
  await once(occupant, 'listening');
}

describe('findFreeBasePort', () => {
  // Without port reservations, some of these 150 random port blocks would overlap in more than 99.9% of runs.
  it('never gives the same port to two clusters, even before they listen', async () => {
    const ports: number[] = [];

    for (let store = 0; store < 150; store++)
      ports.push(...portOwners(portBlock(await findFreeBasePort())).map(({ port }) => port));

    expect(new Set(ports).size).toBe(ports.length);
  });
});

describe('requireFreePorts', () => {
  it('names the port in use, the service that needs it and the option that selects other ports', async () => {
    const basePort = await findFreeBasePort();
    await occupy(basePort + 12);

    const check = requireFreePorts(basePort);

    await expect(check).rejects.toThrow(new RegExp(`port ${basePort + 12} \\(for order-2\\).*--port`));
  });

  it('accepts a port range in which every port is free', async () => {
    await expect(requireFreePorts(await findFreeBasePort())).resolves.toBeUndefined();
  });
});
