import { LogVersion } from '@toystore/domain/upgrade';
import { sendCall } from '../network/calls.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import type { Hosted } from './group-host.js';
import type { Store } from './store.js';

/** Creates a `LogVersion`, which asks the other members over the simulated network which log formats they support. */
export function logVersionOf(store: Store, from: VirtualProcess, { group, log }: Hosted): LogVersion {
  const request = async (id: string): Promise<{ readonly id: string; readonly commands: number | undefined }> => {
    const { process: to } = store.service(id);
    const call = { from, to, what: 'GET /leader/status', deadlineMs: 300, serve: () => store.versionOf(to) };
    return { id, commands: await sendCall(store.network, call).catch(() => undefined) };
  };
  return new LogVersion({
    log,
    get commandsNeeded(): number {
      return group.commandsNeeded;
    },
    commandsOfOthers: () =>
      Promise.all((group.replica?.status?.members ?? []).flatMap(({ id }) => (id === from.name ? [] : request(id)))),
  });
}
