import type { LogServer } from '@toystore/cluster/engine';
import { engineFields, readConfig } from '@toystore/service';
import { messageOf } from '../lab-error.js';

/**
 * Returns the PostgreSQL or etcd server that stores the replicated log, according to `env` and the inherited
 * environment, or undefined if there is none.
 */
export async function logServer(env: Readonly<Record<string, string>>): Promise<LogServer | undefined> {
  // Imported lazily, because most commands do not need it.
  const { storeEngine } = await import('@toystore/cluster/engine');
  return storeEngine(readConfig(engineFields, { ...process.env, ...env }));
}

/**
 * Returns why the PostgreSQL or etcd server cannot be used yet, or undefined if it can. The store's processes wait for
 * the server, and report the reason only in their log files.
 */
export async function serverProblem(env: Readonly<Record<string, string>>): Promise<string | undefined> {
  try {
    const log = (await logServer(env))?.open('catalog');
    await log?.open().finally(() => log.close());
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
