import type { Cache } from '@nestjs/cache-manager';

import type { CoherentCache } from '../../src/index.js';
import type { Value } from './row.js';

interface Writer {
  readonly cache: CoherentCache;
  readonly manager: Cache;
  /** A key, or a whole collection. */
  readonly key: string;
  update(): Promise<Value>;
  sendDelete(): Promise<unknown>;
}

/** Each write resolves when it has been acknowledged. */
export const writes = {
  mutate: ({ cache, key, update }) => cache.mutate(key, update),
  del: ({ manager, key, update }) => update().then(() => manager.del(key)),
  set: async ({ manager, key, update }) => manager.set(key, await update()),
  'get and set': async ({ manager, key, update }) => {
    await manager.get(key);
    await manager.set(key, await update());
  },
  'del if get': async ({ manager, key, update }) => {
    await update();
    if (await manager.get(key)) await manager.del(key);
  },
  DELETE: ({ update, sendDelete }) => update().then(sendDelete),
  "the owner's DELETE": ({ update }) => update(),
  SQL: ({ update }) => update(),
} satisfies Record<string, (writer: Writer) => Promise<unknown>>;

export type Write = keyof typeof writes;
export type Target = 'key' | 'collection';
