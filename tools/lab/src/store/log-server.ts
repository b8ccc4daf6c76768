import type { LogServer } from '@toystore/cluster/engine';
import { engineFields, readConfig } from '@toystore/service';
import { messageOf } from '../lab-error.js';

/**
 * Returns the server that stores the log, according to `env` and the inherited environment, or undefined if there is
 * none.
 */
export async function logServer(env: Readonly<Record<string, string>>): Promise<LogServer | undefined> {
  // Imported lazily, because most commands do not need it.
  const { storeEngine } = await import('@toystore/cluster/engine');
  return storeEngine(readConfig(engineFields, { ...process.env, ...env }));
}

/**
 * Returns the reason why the log server cannot be used yet, or undefined if it can. The processes wait for the server,
 * and report the reason only in their log files.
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
