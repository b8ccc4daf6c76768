import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lastSettingsFile } from '@toystore/contracts';
import { counted } from '../counted.js';
import { LabError, messageOf } from '../lab-error.js';
import { logServer } from '../store/log-server.js';
import type { ServiceSpec } from '../topology/store-topology.js';
import type { VerifyReport } from '../verification/verify-report.js';
import type { ExportedSettings } from './exported-settings.js';
import { recordSettings } from './recorded-settings.js';
import { clearRetirement, requireNoRetirement } from './retirement.js';
import type { StoreFigures, StoreFile } from './store-file.js';

/**
 * The marker file that is in the data folder until an import has been verified. While it exists, the store may be
 * incomplete.
 */
export const importMarkerFileName = 'import-unfinished';

/** Throws if the store in the folder is incomplete or retired. */
export function requireStartable(dataDir: string): void {
  requireNoHalfImport(dataDir);
  requireNoRetirement(dataDir);
}

/** Throws if an import into the folder was interrupted, because the folder then contains an incomplete store. */
function requireNoHalfImport(dataDir: string): void {
  if (!existsSync(join(dataDir, importMarkerFileName))) return;
  throw new LabError(
    'data-folder',
    `An import into ${dataDir} was interrupted: the folder contains an incomplete store. Nothing was started. Import again with --replace, which archives what is there.`,
  );
}

/**
 * Throws if the folder already contains a toy store's data, even without orders. Also throws if `STORE_NAME` is set,
 * because PostgreSQL or etcd could hold another store or a partial import under that name.
 */
export function requireNewStore(dataDir: string, storeName: string | undefined): void {
  if (storeName)
    throw new LabError(
      'invalid-command',
      `An import generates a new store name for the server and saves it in ${join(dataDir, 'store-name')}. Nothing was changed. Unset STORE_NAME=${storeName}.`,
    );
  requireNoStore(dataDir, 'To archive that store, add --replace. Or choose a new folder with --data-dir.');
}

/** Throws if the folder contains a store or a part of one that is not `ignored`. `advice` ends the error's message. */
export function requireNoStore(dataDir: string, advice: string, ignored: readonly string[] = []): void {
  if (!existsSync(dataDir)) return;
  requireNoHalfImport(dataDir);
  const there = readdirSync(dataDir).filter(
    (name) => !ignored.includes(name) && /^(store-name|(order|catalog)(-\d+)?|(orders|catalog)\.identity)$/.test(name),
  );
  if (there.length === 0) return;
  throw new LabError(
    'store-exists',
    `There is a store in ${dataDir} already (${there.join(', ')}), and an import never merges two stores. Nothing was changed. ${advice}`,
  );
}

interface NewStore {
  readonly dataDir: string;
  readonly specs: readonly ServiceSpec[];
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Writes the initial state of every process of a new store. If that fails, everything that it created in the folder is
 * removed.
 */
export async function bootstrapStore(file: StoreFile, store: NewStore): Promise<void> {
  const { dataDir, specs } = store;
  const mark = join(dataDir, importMarkerFileName);
  writeFileSync(mark, 'This is not a whole store yet.\n');
  try {
    // A record that an earlier store has left would fill the gaps in the settings of this one.
    rmSync(join(dataDir, lastSettingsFile), { force: true });
    await bootstrapGroups(file, store);
    clearRetirement(dataDir);
  } catch (cause) {
    for (const made of [...specs.map((spec) => spec.dataDir), join(dataDir, 'store-name'), mark])
      rmSync(made, { recursive: true, force: true });
    throw new LabError('start-failed', `Nothing was imported into ${dataDir}: ${messageOf(cause)}`, { cause });
  }
}

async function bootstrapGroups({ states }: StoreFile, { specs, env }: NewStore): Promise<void> {
  // Imported lazily, because no other command needs it.
  const { foundGroup } = await import('@quorumkit/leader');
  const engine = await logServer(env);
  for (const [name, kind] of [
    ['catalog', 'catalog'],
    ['orders', 'order'],
  ] as const) {
    const members = specs.filter((spec) => spec.kind === kind);
    // On PostgreSQL or etcd (`engine`), all members share one log, so it is created only once.
    for (const { nodeId, internalUrl, dataDir } of engine ? members.slice(0, 1) : members) {
      const self = { id: nodeId, url: internalUrl, priority: 1 };
      const options = { name, nodeId, members: [self], dataDir, auth: 'none' as const };
      await foundGroup({ ...options, ...(engine && { engine }) }, states[name]);
    }
  }
}

/** Records the export's settings and removes the marker file. Throws if the started store does not match the file. */
export function finishImport(
  dataDir: string,
  expected: StoreFigures & { readonly settings: ExportedSettings },
  { ok, orders, replicas, violations }: VerifyReport,
): void {
  const others = replicas.filter(({ hash }) => hash !== expected.hash);
  if (!ok || others.length > 0 || orders !== expected.orders)
    throw new LabError(
      'data-folder',
      `The store in ${dataDir} has ${counted(orders, 'order')}, and the file has ${expected.orders}; ${
        violations[0]?.detail ?? 'their contents differ.'
      } The imported store cannot be used. Import again with --replace.`,
    );
  recordSettings(dataDir, expected.settings);
  rmSync(join(dataDir, importMarkerFileName));
}
