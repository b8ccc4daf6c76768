import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderIdentity } from '../control/folder-identity.js';
import { readIfPresent } from '../read-if-present.js';
import { processStart } from '../supervision/process-start.js';
import { clusterSecretFile, type ServiceSpec } from '../topology/store-topology.js';

interface ProcessIdentity {
  readonly pid: number;
  readonly start: string | undefined;
}

/** What a lab command needs to know about one task of `nx serve`, whose environment it does not share. */
export interface ServeTask extends ProcessIdentity {
  readonly startedAtMs: number;
  /** The identity of the data folder, which differs in a copy. */
  readonly folder: string;
  /** All processes of the store, including those of other tasks. */
  readonly specs: readonly ServiceSpec[];
  readonly secretSource: { readonly secret: string | undefined; readonly file: string };
  /** The latest run of each of this task's processes, by name. */
  readonly runs: Readonly<Record<string, ProcessIdentity>>;
}

/** Publishes this process's {@link ServeTask} in the data folder. Each task has its own file, so none needs a lock. */
export class TaskFile {
  private readonly path: string;
  private readonly runs: Record<string, ProcessIdentity> = {};

  constructor(
    private readonly dataDir: string,
    private readonly specs: readonly ServiceSpec[],
    private readonly env: NodeJS.ProcessEnv,
  ) {
    this.path = join(dataDir, `nx-serve-${process.pid}.json`);
  }

  /** Records that a process was spawned, and removes the files that killed tasks have left. */
  recordRun(name: string, pid: number): void {
    const { dataDir, specs, path, runs } = this;
    mkdirSync(dataDir, { recursive: true });
    for (const other of taskPaths(dataDir))
      if (readRunningTask(other, dataDir) === undefined) rmSync(other, { force: true });
    runs[name] = identityOf(pid);
    const task: ServeTask = {
      ...identityOf(process.pid),
      startedAtMs: performance.timeOrigin,
      folder: folderIdentity(dataDir),
      // Commands read only MEMBERS, and the other variables may contain a password.
      specs: specs.map(({ env: { MEMBERS }, ...spec }) => ({ ...spec, env: { ...(MEMBERS && { MEMBERS }) } })),
      secretSource: {
        secret: this.env['CLUSTER_SECRET'] || undefined,
        file: specs[0]?.env['CLUSTER_SECRET_FILE'] ?? clusterSecretFile(dataDir),
      },
      runs,
    };
    writeFileSync(`${path}.new`, JSON.stringify(task), { mode: 0o600 });
    renameSync(`${path}.new`, path);
  }

  remove(): void {
    rmSync(this.path, { force: true });
  }
}

/** The tasks that are running on `dataDir`, oldest first. */
export function runningTasks(dataDir: string): readonly ServeTask[] {
  return taskPaths(dataDir)
    .flatMap((path) => readRunningTask(path, dataDir) ?? [])
    .sort((a, b) => a.startedAtMs - b.startedAtMs);
}

export function isRunning({ pid, start }: ProcessIdentity): boolean {
  return start !== undefined && processStart(pid) === start;
}

function identityOf(pid: number): ProcessIdentity {
  return { pid, start: processStart(pid) };
}

function taskPaths(dataDir: string): readonly string[] {
  const names = existsSync(dataDir) && statSync(dataDir).isDirectory() ? readdirSync(dataDir) : [];
  return names.filter((name) => /^nx-serve-\d+\.json$/.test(name)).map((name) => join(dataDir, name));
}

function readRunningTask(path: string, dataDir: string): ServeTask | undefined {
  try {
    const task = JSON.parse(readIfPresent(path) ?? 'null') as ServeTask | null;
    return task?.folder === folderIdentity(dataDir) && isRunning(task) ? task : undefined;
  } catch (error) {
    // A power failure can leave an incomplete file.
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
