import { flag, loadClusterSecret } from '@toystore/service';
import { chosenSettingsIn, labPagePath } from '@toystore/contracts';
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ControlServer } from '../control/control-server.js';
import { isLabAlive } from '../control/control-client.js';
import { keepControlFiles } from '../control/control-files.js';
import { commandsForStore } from '../hints/commands-for-store.js';
import { shellWord } from '../hints/shell-word.js';
import { folderIdentity } from '../control/folder-identity.js';
import { claimLabFile, discardLabFile, isCopied, readLabFile, type LabFile } from '../control/lab-file.js';
import { asFileError } from '../file-error.js';
import { LabError } from '../lab-error.js';
import { finishImport, bootstrapStore, requireNewStore, requireStartable } from '../moving/bootstrap-store.js';
import { readImport } from '../moving/read-import.js';
import { settingsIn } from '../moving/recorded-settings.js';
import { FaultNetwork } from '../network/fault-network.js';
import { watchLostFiles } from '../observation/lost-files.js';
import { probeReadiness } from '../observation/observe-service.js';
import { type ServicePeer, ServicePeers, signedTransports } from '../observation/service-peers.js';
import { isRunning, runningTasks } from '../serve/task-file.js';
import type { ProcessExit } from '../supervision/managed-process.js';
import { leftoversEnded } from '../supervision/pid-file.js';
import { processStart } from '../supervision/process-start.js';
import { type MissingProcess, Supervisor } from '../supervision/supervisor.js';
import { findFreeBasePort, requireFreePorts } from '../topology/free-ports.js';
import {
  clusterSecretFile,
  storeHosts,
  storeTopology,
  type ServiceSpec,
  type StoreHosts,
} from '../topology/store-topology.js';
import { storeLinks } from '../topology/store-links.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { catalogsIn, requireCatalogs } from './catalog-count.js';
import { requireUnchangedEngine } from './unchanged-engine.js';
import { LocalStore } from './local-store.js';
import { runCommand } from './run-command.js';
import { engineEnvironment } from './store-name.js';

export interface StartStoreOptions {
  /**
   * The first frontend's port, from which the other ports are derived. The default, `free`, searches for an unused
   * block of ports.
   */
  readonly port?: 'free' | number;
  /**
   * The folder for the state, the secret and the logs of all processes. Only one store may run in it at a time.
   * Existing state is resumed.
   */
  readonly dataDir: string;
  /**
   * Variables that are added to every process's environment and override the lab's own settings. Two are interpreted by
   * the lab: `HOST` is where the frontends listen for shoppers, and `INTERNAL_HOST` is where all processes listen for
   * each other. Both default to 127.0.0.1.
   */
  readonly env?: Readonly<Record<string, string>>;
  /** How many frontends, 1 to 5. Default 1. */
  readonly frontends?: number;
  /**
   * The number of catalogs: 1, 3 or 5, or any number up to 5 on PostgreSQL or etcd. One is the leader, and the others
   * take over if it dies. The default is the number with which the store was created, or 1 for a new store.
   */
  readonly catalogs?: number;
  /**
   * Sends every call between processes through proxies of the lab, so that the network can be cut and healed, and starts
   * catalog and order replicas with fault injection. Default false.
   */
  readonly faults?: boolean;
  /**
   * A file from `LocalStore.export`. A new store is created from it in `dataDir`, and is verified before `startStore`
   * resolves. The folder must not already contain a store.
   */
  readonly importFrom?: string;
  /** @internal Called with the report of that verification, if it has passed. */
  readonly onImported?: (report: VerifyReport) => void;
  /** How long all processes together may take to become ready, in ms. Default 120000. */
  readonly readyLimitMs?: number;
  /** Called for every process that exits without having been stopped by the lab. */
  readonly onUnexpectedExit?: (name: string, exit: ProcessExit) => void;
  /** Called when the proxy between two processes fails without an injected partition. Only applies with `faults`. */
  readonly onNetworkTrouble?: (message: string) => void;
  /** Called with a warning for the user, such as that the data folder was copied from a running store. */
  readonly onNotice?: (message: string) => void;
  /**
   * If set, the store opens even if some processes are not ready, and this function is called for each of them.
   * Otherwise every process must be ready.
   */
  readonly onMissing?: (missing: MissingProcess) => void;
  /** Called once, after the processes have been spawned and before they are ready. */
  readonly onStarting?: (store: LocalStore) => void;
}

const repoRoot = fileURLToPath(new URL('../../../..', import.meta.url)).replace(/[/\\]$/, '');
const readyLimitMsDefault = 120_000;
/**
 * How long to wait for the processes of a killed lab. They exit and release their ports and folders within a few
 * seconds.
 */
const leftoverWaitMs = 15_000;

/**
 * Starts the catalogs, three order replicas and the frontends as child processes, and resolves when all are ready. They
 * exit with this process, even if it is killed. `npm run lab` finds the store through its data folder.
 *
 * Rejects with a {@link LabError} if the ports or the data folder are in use, or if the services are not built. It also
 * rejects, with the last log lines, if a process exits or is not ready in time. No process is left running after a
 * rejection.
 */
export async function startStore(options: StartStoreOptions): Promise<LocalStore> {
  try {
    return await start(options);
  } catch (error) {
    throw asFileError(error);
  }
}

async function start(options: StartStoreOptions): Promise<LocalStore> {
  const { faults = false, frontends = 1 } = options;
  const hosts = storeHosts(options.env ?? {});
  if (faults) requireReachableByLinks(hosts);
  const dataDir = resolve(options.dataDir);
  const settings = { ...process.env, ...options.env };
  const imported = options.importFrom === undefined ? undefined : await readImport(options.importFrom, settings);
  mkdirSync(dataDir, { recursive: true });
  if (imported === undefined) requireStartable(dataDir);
  else requireNewStore(dataDir, settings['STORE_NAME']);
  const catalogs = options.catalogs ?? catalogsIn(dataDir) ?? 1;
  requireUnchangedEngine(dataDir, settings);
  requireCatalogs(catalogs, { dataDir, engine: settings['ENGINE'] });
  const extent = { frontends, catalogs, faults, hosts };
  const leftover = await requireNoOtherLab(dataDir, options.onNotice);
  requireNotServed(dataDir);
  const basePort =
    options.port === undefined || options.port === 'free' ? await findFreeBasePort(extent) : options.port;
  const env = {
    ...(faults && { FAULT_INJECTION: '1' }),
    ...options.env,
    ...engineEnvironment(settings, dataDir),
  };
  const links = faults ? storeLinks(basePort, { frontends, catalogs }) : [];
  const specs = storeTopology({ basePort, frontends, catalogs, dataDir, repoRoot, env, links });
  if (leftover)
    await leftoversEnded(
      specs.map((spec) => spec.dataDir),
      leftoverWaitMs,
    );
  await requireFreePorts(basePort, extent);
  requireBuilt(specs);

  const secret = await loadClusterSecret({
    secret: options.env?.['CLUSTER_SECRET'] ?? process.env['CLUSTER_SECRET'],
    file: options.env?.['CLUSTER_SECRET_FILE'] ?? clusterSecretFile(dataDir),
  });
  const peers = new ServicePeers(specs, signedTransports(secret));
  const supervisor = new Supervisor({
    specs,
    probe: (spec) => probeReadiness(peers.peer(spec.name)),
    onNotice: options.onNotice,
    onUnexpectedExit: (name, exit) => {
      store.traffic.note('kill', `${name} ended`);
      options.onUnexpectedExit?.(name, exit);
    },
  });
  const urls = frontendUrls(specs);
  const [url] = urls;
  const control = new ControlServer(
    (command) =>
      runCommand(store, command, options.onNotice).catch((error: unknown) => {
        // The error message may suggest shell commands. Add the data folder to them here, because the lab page that may
        // show the message does not know the folder.
        throw error instanceof LabError
          ? error.reworded((text) => commandsForStore(text, { dataDir, port: basePort }))
          : error;
      }),
    { pageOrigins: urls },
  );
  const file: LabFile = {
    pid: process.pid,
    controlUrl: await control.listen(),
    token: control.token,
    storeUrl: url,
    startedAt: new Date().toISOString(),
    processStart: processStart(process.pid),
    folder: folderIdentity(dataDir),
  };
  try {
    if (!claimLabFile(dataDir, file)) throw alreadyRunning(dataDir, readLabFile(dataDir));
  } catch (error) {
    await control.close();
    throw error;
  }

  const pagePath = labPagePath({ controlPort: Number(new URL(file.controlUrl).port), token: file.token });
  const pageUrls = hasLabPage(env) ? urls.map((frontend) => `${frontend}${pagePath}`) : [];
  const { onNotice } = options;
  const paths = [clusterSecretFile(dataDir), join(dataDir, 'store-name')];
  const stopKeeping = keepControlFiles({ dataDir, labFile: file, paths, onNotice });
  const members = (): readonly ServicePeer[] =>
    store.services.flatMap(({ name, spec, state }) =>
      spec.kind !== 'frontend' && state === 'running' ? peers.peer(name) : [],
    );
  const stopWatching =
    onNotice && watchLostFiles({ members, services: async () => (await store.status()).services }, onNotice);
  const release = async (): Promise<void> => {
    stopWatching?.();
    stopKeeping();
    discardLabFile(dataDir, file);
    await control.close();
  };
  const network = faults
    ? new FaultNetwork(links, { ...(options.onNetworkTrouble && { onError: options.onNetworkTrouble }) })
    : undefined;
  const store = new LocalStore({ dataDir, urls, pageUrls, supervisor, peers, release, ...(network && { network }) });
  try {
    if (imported !== undefined) await bootstrapStore(imported, { dataDir, specs, env });
    if (store.isStopping) throw new LabError('no-store', 'The store was stopped before its processes started.');
    supervisor.startAll();
    options.onStarting?.(store);
    const limit = { limitMs: options.readyLimitMs ?? readyLimitMsDefault };
    if (options.onMissing === undefined) await supervisor.waitUntilReady(limit);
    else for (const missing of await supervisor.waitUntilOpen(limit)) options.onMissing(missing);
    if (imported !== undefined) {
      const stored = { ...imported.settings, ...chosenSettingsIn(settingsIn(settings)) };
      const report = await store.verify();
      finishImport(dataDir, { ...imported, settings: stored }, report);
      options.onImported?.(report);
    }
  } catch (error) {
    await store.stop({ graceMs: 2_000 });
    throw error;
  }
  return store;
}

/** Throws unless the processes listen on 127.0.0.1, where the proxies that inject network faults connect to them. */
function requireReachableByLinks({ internal }: StoreHosts): void {
  if (['127.0.0.1', '0.0.0.0', 'localhost'].includes(internal)) return;
  throw new LabError(
    'invalid-command',
    `A store with --faults listens on 127.0.0.1 internally, not on ${internal}. Nothing was started. Unset INTERNAL_HOST, or start it without --faults.`,
  );
}

/** Throws if another lab is running in the folder. Returns whether it removed the `lab.json` of a dead lab. */
async function requireNoOtherLab(dataDir: string, onNotice: StartStoreOptions['onNotice']): Promise<boolean> {
  const other = readLabFile(dataDir);
  if (other !== undefined && isCopied(other, dataDir)) {
    onNotice?.(
      `${dataDir} is a copy of the folder of the store at ${other.storeUrl}, made while that store was running or after it was killed. The copy may lack writes that were in progress, so stop a store before you copy it. To check this copy: npm run lab -- verify`,
    );
    discardLabFile(dataDir, other);
    return false;
  }
  if (other !== undefined && (await isLabAlive(other))) throw alreadyRunning(dataDir, other);
  discardLabFile(dataDir, other);
  return other !== undefined;
}

function requireNotServed(dataDir: string): void {
  const task = runningTasks(dataDir).find(({ runs }) => Object.values(runs).some(isRunning));
  if (task === undefined) return;
  throw new LabError(
    'store-running',
    `nx serve (pid ${task.pid}) already runs a store on ${dataDir}. Nothing was started. Stop it with Ctrl-C there, or start another store with --data-dir and --port.`,
  );
}

function alreadyRunning(dataDir: string, other: LabFile | undefined): LabError {
  const where = other === undefined ? '' : ` at ${other.storeUrl} (lab pid ${other.pid})`;
  return new LabError(
    'store-running',
    `A store is already running on ${dataDir}${where}. Stop it with Ctrl-C there or with: npm run lab -- down --data-dir ${shellWord(dataDir)}. Or start another one with --data-dir and --port.`,
  );
}

function requireBuilt(specs: readonly ServiceSpec[]): void {
  const missing = specs.map(({ entry }) => entry).find((entry) => !existsSync(entry));
  if (missing !== undefined)
    throw new LabError('not-built', `${missing} does not exist. Build the services first: npm run build`);
}

/** Reads `LAB_PAGE` as the frontends do. An invalid value is left for them to reject at startup. */
function hasLabPage(env: Readonly<Record<string, string>>): boolean {
  const setting = { ...process.env, ...env }['LAB_PAGE'];
  const reading = setting === undefined ? undefined : flag('LAB_PAGE').read(setting);
  return reading?.ok === true ? reading.value : true;
}

function frontendUrls(specs: readonly ServiceSpec[]): readonly [string, ...string[]] {
  const [first, ...further] = specs.filter(({ kind }) => kind === 'frontend').map(({ url }) => url);
  if (first === undefined) throw new TypeError('The topology has no frontend.');
  return [first, ...further];
}
