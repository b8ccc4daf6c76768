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

/**
 * A `set` that follows a miss resolves unconfirmed once its instance has had no leader for a whole lease, which happens
 * on an overloaded machine. With a lease, `set` alone must have reached every instance.
 */
async function updateAndSet({ cache, manager, key, update }: Writer): Promise<void> {
  await manager.set(key, await update());
  if (!cache.explain('leases/any').leaseInForce) await cache.acknowledged();
}

/** Each write resolves when it has been acknowledged. */
export const writes = {
  mutate: ({ cache, key, update }) => cache.mutate(key, update),
  del: ({ manager, key, update }) => update().then(() => manager.del(key)),
  set: updateAndSet,
  'get and set': async (writer) => {
    await writer.manager.get(writer.key);
    await updateAndSet(writer);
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
