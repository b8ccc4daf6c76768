import { AsyncResource } from 'node:async_hooks';
import type { Application, Member } from './fleet.js';
import type { ReadPath } from './plan.js';

/** Runs a task in an async context of its own. All events of the simulation would otherwise share their loads. */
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
  const { cache } = application;
  const { toy, query, render } = read;
  const key = `stock/${toy}` as const;
  const around = (inner: () => Promise<number>) => cache.wrap(`pages/${toy}, ${path}`, () => inner().then(render));
  switch (path) {
    case 'wrap':
      return cache.wrap(key, query);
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
