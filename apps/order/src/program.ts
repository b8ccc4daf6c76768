import 'reflect-metadata';
import { runService, storeHome } from '@toystore/service';
import { readOrderConfig } from './order-config.js';
import { startReplica } from './replica.js';

export async function main(): Promise<void> {
  const home = storeHome(new URL('../../..', import.meta.url));
  await runService((service) => startReplica(readOrderConfig(process.env, home), service));
}
