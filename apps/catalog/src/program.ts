import 'reflect-metadata';
import { runService, storeHome } from '@toystore/service';
import { startCatalog } from './catalog.js';
import { readCatalogConfig } from './catalog-config.js';

export async function main(): Promise<void> {
  const home = storeHome(new URL('../../..', import.meta.url));
  await runService((service) => startCatalog(readCatalogConfig(process.env, home), service));
}
