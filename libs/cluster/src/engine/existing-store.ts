import { open, readdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { InvalidOptionsError } from '@quorumkit/leader';
import { readTextFile } from '@toystore/service';
import { type LogServer, storeEngine, type StoreEngineSettings } from './store-engine.js';

interface Member {
  readonly group: string;
  /** The path of the CSV copy of the group's state, which the process writes regardless of the engine. */
  readonly csvPath: string;
}

/** What a data folder shows about the store that has used it. */
interface Traces {
  readonly hasLocalLog: boolean;
  /** Whether the process has applied entries of a log that is not in the folder. */
  readonly hasUsedServer: boolean;
  /**
   * The store name that `npm start` uses on the log server, read from the `store-name` file next to the data folder.
   */
  readonly labStoreName: string | undefined;
}

/**
 * Returns the engine of a process, like `storeEngine`. If the data folder belongs to an existing store whose log the
 * settings do not select, the process fails to start. With a new, empty log, order numbers would be issued again.
 *
 * The right server is recognized by having a log for the group, not by its address, which changes with a failover.
 */
export async function engineOfMember(
  settings: StoreEngineSettings & { readonly dataDir: string; readonly isStoreNameSet: boolean },
  member: Member,
): Promise<LogServer | undefined> {
  const folder = resolve(settings.dataDir);
  const { hasLocalLog, hasUsedServer, labStoreName } = await tracesIn(folder, member);
  const server = await storeEngine(settings);
  const otherStore = (finding: string, advice: string): Error =>
    new InvalidOptionsError(`Group ${member.group}`, [
      `the data folder ${folder} belongs to ${finding}. This process has not started, and the store's data is unchanged. ${advice} To start a new store, use a new data folder`,
    ]);
  const name = labStoreName === undefined ? 'STORE_NAME' : `STORE_NAME=${labStoreName}`;
  if (server === undefined) {
    if (hasLocalLog || !(hasUsedServer || labStoreName)) return undefined;
    throw otherStore('a store on a server, but ENGINE is not set', `Set ENGINE and ${name} as before.`);
  }

  const localStore = otherStore(
    `a store whose log is in that folder, but ENGINE selects ${server.server}`,
    'Unset ENGINE, also in .env.local, or move the store with lab export and lab import.',
  );
  const isNamed = settings.isStoreNameSet;
  if (!isNamed && hasLocalLog) throw localStore;
  if (!isNamed && labStoreName) throw otherStore('a named store, but STORE_NAME is not set', `Set ${name}.`);
  if (!hasLocalLog && !hasUsedServer) return server;
  const missingStore = otherStore(
    `a store on a server, but ${server.server} has no store named ${settings.storeName}`,
    `Set ENGINE and ${name} as before, or restore the server's data.`,
  );
  return requiringLog(server, member.group, hasLocalLog ? localStore : missingStore);
}

/** Returns an engine that throws `error` when it opens the log of `group` and finds it empty. */
function requiringLog(server: LogServer, group: string, error: Error): LogServer {
  return {
    ...server,
    open(name) {
      const log = server.open(name);
      if (name !== group) return log;
      const openLog = log.open.bind(log);
      log.open = async (): Promise<void> => {
        await openLog();
        // Trimming never removes the last slot, so only a log that no member has written to ends at slot 0.
        if ((await log.read(1, 1)).length === 0) throw error;
      };
      return log;
    },
  };
}

async function tracesIn(folder: string, { group, csvPath }: Member): Promise<Traces> {
  const files = (await unlessMissing(() => readdir(folder))) ?? [];
  const hasLocalLog = files.some((file) => file.startsWith(`${group}.`) && file.endsWith('.wal'));
  // A member of embedded Raft that has lost its log keeps its identity file, and recovers from the other members.
  const isRaftMember = hasLocalLog || files.includes(`${group}.identity`);
  return {
    hasLocalLog,
    hasUsedServer: !isRaftMember && (await unlessMissing(() => hasRows(csvPath))) === true,
    labStoreName: await unlessMissing(() => readTextFile(join(dirname(folder), 'store-name')).trim()),
  };
}

/** Whether a CSV file continues after its header. The header is written before the log has been opened. */
async function hasRows(path: string): Promise<boolean> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read();
    return /\n./.test(buffer.toString('utf8', 0, bytesRead));
  } finally {
    await file.close();
  }
}

async function unlessMissing<T>(read: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    // A folder that cannot be used at all is reported by `openDataFolder`, with advice.
    if (['ENOENT', 'ENOTDIR', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
