import 'reflect-metadata';
import { runService, storeHome } from '@toystore/service';
import { readOrderConfig } from './order-config.js';
import { startReplica } from './replica.js';

export async function main(): Promise<void> {
  const home = storeHome(new URL('../../..', import.meta.url));
  await runService(async (service) => {
    const config = readOrderConfig(process.env, home);
    const demo = config.hasMessageTrace ? await import('@toystore/demo/message-trace') : undefined;
    await startReplica(config, service, demo?.messageTrace(config.nodeId));
  });
}
