import type { AsyncLocalStorage } from 'node:async_hooks';

interface ClsService {
  get(): unknown;
  runWith<T>(store: object, callback: () => T): T;
}

/** The symbols under which nestjs-cls stores the request's ID, its own bookkeeping and the current transaction. */
const ownSymbols = /^(nestjs-cls:)?CLS_(ID|REQ|REQUEST|RES|RESPONSE|CTX|PROVIDER_\w+)$|^TRANSACTION_(CLS_KEY|TOKEN)/;

/** A provider that gives access to an async store. */
export interface StoreProvider {
  read(): unknown;
  uses(storage: AsyncLocalStorage<unknown>): boolean;
}

/** Describes the provider if it is the `ClsService` of nestjs-cls. */
export function clsStoreProvider(name: unknown, instance: unknown): StoreProvider | undefined {
  const cls = instance as ClsService;
  const probe = {};
  if (name !== 'ClsService') return undefined;
  return { read: () => cls.get(), uses: (storage) => cls.runWith(probe, () => storage.getStore() === probe) };
}

export function isSymbolOfCls(key: unknown): boolean {
  return typeof key === 'symbol' && ownSymbols.test(key.description ?? '');
}
