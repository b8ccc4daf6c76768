import { StoreClient } from '@toystore/contracts';
import type { SupervisedService } from '../supervision/supervisor.js';
import type { ServicePeers } from './service-peers.js';

const deadlineMs = 2_000;

/**
 * Queries the frontends for the currency, because they may have read it from a file that the lab does not read.
 * Resolves to undefined if no frontend responds.
 */
export async function currencyOf(
  services: readonly SupervisedService[],
  peers: ServicePeers,
): Promise<string | undefined> {
  for (const { name, spec, state } of services) {
    if (spec.kind !== 'frontend' || state !== 'running') continue;
    // Ignore a frontend that is starting or unreachable, and try the next one, so that the export does not fail.
    const currency = await new StoreClient(peers.peer(name).transport).currency({ deadlineMs }).catch(() => undefined);
    if (currency !== undefined) return currency;
  }
  return undefined;
}
