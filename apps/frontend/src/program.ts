import 'reflect-metadata';
import { runService, storeHome } from '@toystore/service';
import { readFrontendConfig } from './frontend-config.js';
import { startFrontend } from './frontend.js';

export async function main(): Promise<void> {
  const home = storeHome(new URL('../../..', import.meta.url));
  await runService(async (service) => {
    const config = readFrontendConfig(process.env, home);
    const demo = config.hasLabPage ? await import('@toystore/demo/lab-page') : undefined;
    await startFrontend(config, service, demo?.labPage());
  });
}
