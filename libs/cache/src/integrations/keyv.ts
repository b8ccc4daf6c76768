import type { Keyv, KeyvOptions } from 'keyv';

/** The object in which Keyv wraps a stored value. `expires` is a wall-clock timestamp in ms. */
export interface KeyvEnvelope {
  readonly value: unknown;
  readonly expires?: number;
}

/** What a Keyv instance needs from the bridge. */
export interface KeyvStore {
  get(key: string): Promise<KeyvEnvelope | undefined>;
  getVersioned(key: string): Promise<KeyvEnvelope | undefined>;
  set(key: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean>;
  delete(key: string): Promise<boolean>;
  clear(): Promise<void>;
  entries(): AsyncGenerator<[string, KeyvEnvelope], void>;
}

/**
 * Creates a Keyv instance whose reads and writes call the store directly, and so run no hooks. Keyv's own methods ignore
 * the empty key.
 *
 * @throws TypeError if the class is older than version 6. npm cannot check that, because the optional peer dependency
 * has no range, so that an application without the bridge can have any version of `keyv`.
 */
export function createKeyv(InstalledKeyv: new (options: KeyvOptions) => Keyv, store: KeyvStore): Keyv {
  if (!('serialization' in InstalledKeyv.prototype))
    throw new TypeError(
      'The bridge to cache-manager needs keyv 6 or later. Run: npm install cache-manager@8 keyv@6. Nothing was changed.',
    );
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
  const keyv = new InstalledKeyv({ store: adapter, serialization: false, checkExpired: false });

  // cache-manager requests the raw entry only for `wrap` and `ttl`. On a miss, `wrap` returns the `versioned(…)` result
  // of the load function, so a hit must have that form too.
  const getRaw = (key: string) => store.getVersioned(key);
  const get = async (key: string) => (await store.get(key))?.value;
  const has = async (key: string) => (await store.get(key)) !== undefined;
  const remove = (key: string) => store.delete(key);
  const set = (key: string, value: unknown, ttlMs = keyv.ttl) =>
    store.set(key, { value }, ttlMs === 0 ? undefined : ttlMs);
  return Object.assign(keyv, {
    // Some releases of @nestjs/cache-manager recognize a Keyv by this property, and would otherwise wrap it in another.
    opts: {},
    // cache-manager 7 reads with `raw`. Without that option, it would mistake the value for an envelope.
    get: (keys: string | string[], options?: { readonly raw?: boolean }) =>
      oneOrEach(options?.raw === true ? getRaw : get)(keys),
    getRaw,
    getMany: each(get),
    getManyRaw: each((key: string) => store.get(key)),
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
