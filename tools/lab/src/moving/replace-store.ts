import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lastSettingsFile } from '@toystore/contracts';
import { nodeFileOps } from '@quorumkit/leader/internal';
import { retirementFileName } from '@toystore/service';
import type { ImportReport } from '../cli/moving-commands.js';
import { isLabAlive } from '../control/control-client.js';
import { isCopied, readLabFile } from '../control/lab-file.js';
import { asFileError } from '../file-error.js';
import { LabError, messageOf } from '../lab-error.js';
import { isRunning, runningTasks } from '../serve/task-file.js';
import { hasLeftover } from '../supervision/pid-file.js';
import { processStart } from '../supervision/process-start.js';
import { importMarkerFileName } from './bootstrap-store.js';
import { ordersIn, requireNoLaterOrders } from './later-orders.js';
import { archivePath, runningMemberIn } from './replaced-members.js';
import { markRetired } from './retirement.js';

const processFolder = /^(order|catalog|frontend)(-\d+)?$/;
const storeFiles: readonly string[] = ['store-name', lastSettingsFile, retirementFileName];

/**
 * Replaces the stopped store in the lab's data folder, and moves the old one into a subfolder. The old store is not
 * touched until `importInto` has created and verified the new one. The cluster secret and the owner's files stay.
 *
 * @param exportedOrders - The number of orders that the export declares, so that a loss is rejected before the import.
 */
export async function replaceStore(
  dataDir: string,
  importInto: (folder: string) => Promise<ImportReport>,
  exportedOrders = Infinity,
): Promise<ImportReport> {
  const staging = join(dataDir, `.replace-${process.pid}`);
  try {
    mkdirSync(dataDir, { recursive: true });
    await requireReplaceable(dataDir, exportedOrders);
    removeAbandonedImports(dataDir);
    const report = await importInto(staging).catch((error: unknown) => {
      throw error instanceof LabError ? error.reworded((text) => `${text}\n${dataDir} was not replaced.`) : error;
    });
    // The old store may have been started during the import.
    await requireReplaceable(dataDir, report.orders);
    const folder = await swap(dataDir, staging);
    if (folder === undefined) return { ...report, dataDir };
    const orders = await ordersIn(processFoldersIn(folder));
    markRetired(folder, { by: 'import --replace', orders }, console.warn);
    return { ...report, dataDir, replaced: { folder, orders, wasOnServer: existsSync(join(folder, 'store-name')) } };
  } catch (error) {
    throw asFileError(error);
  } finally {
    if (existsSync(staging)) rmSync(staging, { recursive: true });
  }
}

/** Throws if the store in the lab's data folder must not be replaced by an export with this many orders. */
export async function requireReplaceable(dataDir: string, exportedOrders: number): Promise<void> {
  if (!existsSync(dataDir)) return;
  requireLabLayout(dataDir);
  await requireStopped(dataDir);
  await requireNoLaterOrders(processFoldersIn(dataDir), exportedOrders);
}

function processFoldersIn(folder: string): readonly string[] {
  return partsIn(folder).flatMap((name) => (processFolder.test(name) ? join(folder, name) : []));
}

function partsIn(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) => processFolder.test(name) || storeFiles.includes(name));
}

function requireLabLayout(dataDir: string): void {
  const foreign = readdirSync(dataDir).find((name) => /^(order|(orders|catalog)\.identity)$/.test(name));
  if (foreign === undefined) return;
  throw new LabError(
    'invalid-command',
    `${dataDir} contains ${foreign}, so it is not the folder of a store on one machine. Nothing was changed. Check --data-dir, or add --env for a store on several machines.`,
  );
}

async function requireStopped(dataDir: string): Promise<void> {
  const running = (what: string, remedy = 'Stop it, and import again.'): LabError =>
    new LabError(
      'store-running',
      `${what}, so the old store could still accept orders. Nothing was changed. ${remedy}`,
    );
  const folders = processFoldersIn(dataDir);
  let member: string | undefined;
  for (const folder of folders)
    member ??= (await runningMemberIn(folder, 'orders')) ?? (await runningMemberIn(folder, 'catalog'));
  // The lab is checked after the logs, which can take seconds to read.
  const lab = readLabFile(dataDir);
  const isOwnLab = lab !== undefined && !isCopied(lab, dataDir);
  if (isOwnLab && (await isLabAlive(lab)))
    throw running(
      `A store is running on ${dataDir}`,
      'If it has sold since the export, export it again. Stop it before you import: npm run lab -- down',
    );
  const task = runningTasks(dataDir).find(({ runs }) => Object.values(runs).some(isRunning));
  if (task !== undefined) throw running(`nx serve (pid ${task.pid}) is running on ${dataDir}`);
  if (member !== undefined) throw running(member);
  const orphaned = isOwnLab && folders.find((folder) => hasLeftover(folder, processStart));
  if (orphaned) throw running(`A process is still running on ${orphaned}`);
}

function removeAbandonedImports(dataDir: string): void {
  for (const name of readdirSync(dataDir)) {
    const pid = Number(/^\.replace-(\d+)$/.exec(name)?.[1]);
    if (pid === process.pid || (pid > 0 && processStart(pid) === undefined))
      rmSync(join(dataDir, name), { recursive: true, force: true });
  }
}

/**
 * Moves the old store into an archive and the staged one into its place, and resolves to the archive's path, if any.
 * An error undoes the moves. After a crash, the marker prevents a start on the parts of a store.
 */
async function swap(dataDir: string, staging: string): Promise<string | undefined> {
  const archive = partsIn(dataDir).length > 0 ? archivePath(dataDir) : undefined;
  const marker = join(dataDir, importMarkerFileName);
  const undoSteps: (() => void)[] = [];
  const moveParts = (from: string, to: string): void => {
    for (const name of partsIn(from)) {
      renameSync(join(from, name), join(to, name));
      undoSteps.unshift(() => renameSync(join(to, name), join(from, name)));
    }
  };
  try {
    if (!existsSync(marker)) undoSteps.unshift(() => rmSync(marker, { force: true }));
    writeFileSync(marker, 'This store is being replaced.\n', { flush: true });
    if (archive !== undefined) {
      mkdirSync(archive);
      undoSteps.unshift(() => rmdirSync(archive));
      moveParts(dataDir, archive);
    }
    moveParts(staging, dataDir);
    for (const folder of [archive ?? [], dataDir].flat()) await nodeFileOps.syncFolder(folder);
  } catch (cause) {
    for (const undo of undoSteps) undo();
    throw new LabError(
      'data-folder',
      `The store in ${dataDir} cannot be replaced: ${messageOf(cause)}. Nothing was changed. Fix the problem, or import into a new folder with --data-dir.`,
      { cause },
    );
  }
  rmSync(marker);
  return archive;
}
