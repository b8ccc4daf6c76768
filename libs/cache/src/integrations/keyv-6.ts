import type { Keyv } from 'keyv';

import type { KeyvEnvelope, KeyvStore } from './keyv-store.js';

/**
 * Creates an instance of Keyv 6, whose reads and writes call the store directly and so run no hooks. Keyv's own methods
 * ignore the empty key and the option `raw`, which cache-manager's `wrap` needs.
 */
export function createKeyv6(Keyv6: new (options: object) => Keyv, store: KeyvStore): Keyv {
  const setUntil = (key: string, envelope: KeyvEnvelope, expires?: number) =>
    store.set(key, envelope, expires === undefined ? undefined : expires - Date.now());
  const adapter = {
    capabilities: { expires: true },
    set: setUntil,
    setMany: each(({ key, value, expires }: { key: string; value: KeyvEnvelope; expires?: number }) =>
      setUntil(key, value, expires),
    ),
    iterator: () => store.entries(),
  };
  const keyv = new Keyv6({ store: adapter, serialization: false, checkExpired: false });

  const getRaw = (key: string) => store.get<KeyvEnvelope>(key);
  const get = async (key: string) => (await getRaw(key))?.value;
  const has = (key: string) => store.has(key);
  const remove = (key: string) => store.delete(key);
  const set = (key: string, value: unknown, ttlMs = keyv.ttl) =>
    store.set(key, { value }, ttlMs === 0 ? undefined : ttlMs);
  return Object.assign(keyv, {
    // @nestjs/cache-manager recognizes a Keyv by this property of version 5, and would otherwise wrap it in another.
    opts: {},
    get: (keys: string | string[], options?: { readonly raw?: boolean }) =>
      oneOrEach(options?.raw === true ? getRaw : get)(keys),
    getMany: each(get),
    getManyRaw: each(getRaw),
    has: oneOrEach(has),
    hasMany: each(has),
    set,
    setMany: each(({ key, value, ttl }: { key: string; value: unknown; ttl?: number }) => set(key, value, ttl)),
    delete: oneOrEach(remove),
    deleteMany: each(remove),
    clear: () => store.clear(),
  });
}

function each<Item>(call: (item: Item) => Promise<unknown>): (items: readonly Item[]) => Promise<unknown[]> {
  return (items) => Promise.all(items.map((item) => call(item)));
}

function oneOrEach(call: (key: string) => Promise<unknown>): (keys: string | string[]) => Promise<unknown> {
  return (keys) => (Array.isArray(keys) ? each(call)(keys) : call(keys));
}
