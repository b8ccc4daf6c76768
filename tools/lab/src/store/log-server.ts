import type { LogServer } from '@toystore/cluster/engine';
import { engineFields, readConfig } from '@toystore/service';
import { messageOf } from '../lab-error.js';

/** The server that keeps the store's log, as its processes find it in what they are given and inherit; undefined: none. */
export async function logServer(env: Readonly<Record<string, string>>): Promise<LogServer | undefined> {
  // Loaded only here: most commands do not need it.
  const { storeEngine } = await import('@toystore/cluster/engine');
  return storeEngine(readConfig(engineFields, { ...process.env, ...env }));
}

/**
 * Why the store cannot begin on its server yet; undefined when it can. The processes wait for the server, and would say so in
 * their logs alone.
 */
export async function serverTrouble(env: Readonly<Record<string, string>>): Promise<string | undefined> {
  try {
    const log = (await logServer(env))?.open('catalog');
    await log?.open().finally(() => log.close());
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
