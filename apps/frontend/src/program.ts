import 'reflect-metadata';
import { runService, storeHome } from '@toystore/service';
import { readFrontendConfig } from './frontend-config.js';
import { startFrontend } from './frontend.js';

export async function main(): Promise<void> {
  const home = storeHome(new URL('../../..', import.meta.url));
  await runService((service) => startFrontend(readFrontendConfig(process.env, home), service));
}
