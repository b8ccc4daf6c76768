import { open, readdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { InvalidOptionsError } from '@quorumkit/leader';
import { requireNotRetired } from '@toystore/service';
import { readTextFile } from '@toystore/service/settings';
import { requireNoLossMarker } from '../lost-files/loss-marker.js';
import { type LogServer, storeEngine, type StoreEngineSettings } from './store-engine.js';

interface Member {
  readonly group: string;
  /** The CSV file to which the process exports its replicated state, wherever its log is stored. */
  readonly csvPath: string;
}

/** Evidence in a data folder of where earlier runs stored their log: on the local disk or on a database server. */
interface Traces {
  readonly hasLocalLog: boolean;
  /** Whether the folder has applied state but no Raft log, which shows that the log was on a database server. */
  readonly hasUsedServer: boolean;
  /** The `STORE_NAME` that `npm start` saved in the `store-name` file next to the data folder. */
  readonly labStoreName: string | undefined;
}

/**
 * Returns the database server that holds this process's log, or undefined if the log is on the local disk.
 *
 * If the settings do not select the log that the data folder was used with, the process fails to start, here or when it
 * opens the log. A new, empty log would reuse order numbers. The right server is recognized by having a log for the
 * group, not by its address, which changes with a failover.
 */
export async function engineOfMember(
  settings: StoreEngineSettings & { readonly dataDir: string; readonly isStoreNameSet: boolean },
  member: Member,
): Promise<LogServer | undefined> {
  const folder = resolve(settings.dataDir);
  requireNotRetired(dirname(folder));
  requireNoLossMarker(folder, member.group);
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
    `Set ENGINE and ${name} as before, or restore the server's data. After a change of STORE_NAME, import an export first.`,
  );
  return requiringLog(server, member.group, hasLocalLog ? localStore : missingStore);
}

/** Wraps the log server so that opening the log of `group` throws `error` if that log is empty. */
function requiringLog(server: LogServer, group: string, error: Error): LogServer {
  return {
    ...server,
    open(name) {
      const log = server.open(name);
      if (name !== group) return log;
      const openLog = log.open.bind(log);
      log.open = async (): Promise<void> => {
        await openLog();
        // Compaction never removes the last record, so a length of 0 means that no member has ever written to the log.
        // An import creates only a snapshot.
        if ((await log.read(1, 1)).length === 0 && (await log.loadSnapshot()) === undefined) throw error;
      };
      return log;
    },
  };
}

async function tracesIn(folder: string, { group, csvPath }: Member): Promise<Traces> {
  const files = (await unlessMissing(() => readdir(folder))) ?? [];
  const hasLocalLog = files.some((file) => file.startsWith(`${group}.`) && file.endsWith('.wal'));
  // The identity file identifies an embedded Raft member that has lost its log, and will recover it from its peers.
  const isRaftMember = hasLocalLog || files.includes(`${group}.identity`);
  return {
    hasLocalLog,
    hasUsedServer: !isRaftMember && (await unlessMissing(() => hasRows(csvPath))) === true,
    labStoreName: await unlessMissing(() => readTextFile(join(dirname(folder), 'store-name')).trim()),
  };
}

/** Whether a CSV file has data rows. The header alone proves nothing, as it is written before the log is opened. */
async function hasRows(path: string): Promise<boolean> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read();
  return /\n./.test(buffer.toString('utf8', 0, bytesRead));
}

async function unlessMissing<T>(read: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    // Treat an unusable path as missing here. `openDataFolder` reports an unusable data folder with a helpful error.
    if (['ENOENT', 'ENOTDIR', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
