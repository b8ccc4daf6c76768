import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import type { Trial } from './trial.js';

/** How long a killed service has to release its port. */
const releaseMs = 1000;

/**
 * Throws if a service cannot listen even when it runs alone, because its port is then taken by a program outside the
 * store. Kills the store if any service has reported a taken port.
 */
export async function expectNoPortTakenByOthers({ services, timeoutMs }: Trial): Promise<void> {
  const ownPorts = services.flatMap(({ ports }) => ports);
  // An error that names a port of the store needs no attempt, in which a service that waits for its peers never listens.
  const blocked = services.filter(
    ({ isPortTaken, addressError = '' }) =>
      isPortTaken && !ownPorts.some((port) => new RegExp(`:${port}\\b`).test(addressError)),
  );
  for (const service of blocked) {
    for (const other of services) other.kill();
    await sleep(releaseMs);
    await service.startOnce(timeoutMs);
    if (!service.listens)
      throw new UsageError(
        `${service.name} reported that its address is in use, and did not listen when it was started alone. Nothing was graded. Stop the program that has its port, or give the service a port of its own, and run own-store again.`,
      );
  }
}
