import { AsyncResource } from 'node:async_hooks';
import type { Application, Member } from './fleet.js';
import type { ReadPath, WritePath } from './plan.js';

/** Runs a task in an async context of its own. All events of the simulation would otherwise share their misses. */
export function startTask(member: Member, task: (application: Application) => Promise<void>): void {
  const { process } = member;
  process.after(0, () => {
    if (member.running === undefined) return;
    new AsyncResource('task')
      .runInAsyncScope(task, undefined, member.running)
      .catch((error: unknown) => process.world.violate('No Crash', String(error)));
  });
}

interface Read {
  readonly toy: string;
  readonly query: () => Promise<number>;
  /** The rest of an outer entry's load, after it has read the inner key. */
  readonly render: (quantity: number) => Promise<number>;
}

/** Reads a quantity as application code does. Outer entries are in a collection that no write names. */
export async function readStock(application: Application, path: ReadPath, read: Read): Promise<number> {
  const { cache, bridge } = application;
  const { toy, query, render } = read;
  const key = `stock/${toy}` as const;
  const around = (inner: () => Promise<number>) => cache.wrap(`pages/${toy}, ${path}`, () => inner().then(render));
  switch (path) {
    case 'cache-aside': {
      const cached = await bridge.get<number>(key);
      if (cached !== undefined) return cached;
      const quantity = await query();
      await bridge.set(key, quantity);
      return quantity;
    }
    case 'wrap':
      return cache.wrap(key, query);
    case 'around cache-aside':
      return around(() => readStock(application, 'cache-aside', read));
    case 'cache-aside in an interceptor': {
      // Unlike a `wrap` function, this load is not a declared read, so its `set` notifies the other instances.
      const load = async () => ({ value: await readStock(application, 'cache-aside', read).then(render) });
      const { entry } = await cache.lookUp(`pages/${toy}, ${path}`, load);
      return entry.kind === 'value' ? (entry.value.value as number) : query();
    }
    case 'around wrap':
      return around(() => readStock(application, 'wrap', read));
    case 'around get':
      return around(async () => cache.get<number>(key) ?? query());
    case 'around get and wrap':
      return around(async () => {
        const first = cache.get<number>(key) ?? (await query());
        await cache.wrap(key, query);
        return first;
      });
    case 'around two wraps':
      return around(() => readStock(application, 'around wrap', read));
  }
}

interface Write {
  readonly toy: string;
  /** Commits the write, and resolves with the quantity in the database. */
  readonly update: () => Promise<number>;
}

/** Writes a quantity as application code does. */
export async function writeStock(
  { cache, bridge }: Application,
  path: WritePath,
  { toy, update }: Write,
): Promise<{ readonly followsMiss: boolean }> {
  const key = `stock/${toy}` as const;
  const followsMiss = path === 'get, then set' && (await bridge.get(key)) === undefined;
  if (path === 'mutate') await cache.mutate(key, update);
  else if (path === 'mutate the collection') await cache.mutate('stock/', update);
  else if (path === 'del') await update().then(() => bridge.delete(key));
  else await bridge.set(key, await update());
  return { followsMiss };
}
