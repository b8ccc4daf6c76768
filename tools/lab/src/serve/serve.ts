import { join } from 'node:path';
import { UndiciTransport } from '@toystore/contracts';
import { loadLabSettings } from '../cli/settings-files.js';
import { LabError } from '../lab-error.js';
import { probeReadiness } from '../observation/observe-service.js';
import { ServicePeers } from '../observation/service-peers.js';
import { recordStart } from '../store/record-start.js';
import { Housekeeping } from '../supervision/housekeeping.js';
import { isPortFree } from '../topology/free-ports.js';
import type { ServiceKind, ServiceSpec } from '../topology/store-topology.js';
import { isBuilt } from './build-output.js';
import { inspectFlags, type InspectOptions } from './inspect-options.js';
import { unloadNxSettings } from './nx-environment.js';
import { servedApps } from './project-files.js';
import { pollUntil, type ServeContext } from './serve-context.js';
import { type ProcessSpec, serveProcess } from './served-process.js';
import { servedDataDir, servedStore } from './served-store.js';
import { TaskFile } from './task-file.js';

/** In the order of their inspector ports. */
const storeKinds: readonly string[] = ['frontend', 'catalog', 'order'] satisfies ServiceKind[];

/** Runs the service or the process of the store that is named `target`, until the task is stopped. */
export async function serve(target: string, context: ServeContext, inspect?: InspectOptions): Promise<void> {
  const { checkout, log, signal } = context;
  if (!(await pollUntil(() => isBuilt(checkout), signal))) return;
  unloadNxSettings(checkout, process.env);
  const otherApps = servedApps(checkout).filter((app) => !storeKinds.includes(app));
  if (otherApps.includes(target)) {
    // Any other service reads its own settings, including its port.
    const entry = join(checkout, 'apps', target, 'dist', 'main.js');
    const nodeFlags = inspectFlags(inspect, target, [target]);
    return serveProcess({ name: target, kind: target, entry, env: {}, nodeFlags }, context);
  }

  for (const notice of loadLabSettings()) log(notice);
  const store = servedStore(checkout, process.env);
  const names = storeKinds.flatMap((kind) => store.filter((spec) => spec.kind === kind)).map(({ name }) => name);
  requireName(target, 'service or process', [...otherApps, ...storeKinds, ...names]);
  if (inspect?.name !== undefined) requireName(inspect.name, 'process', [...names, ...otherApps]);
  const served = store
    .filter(({ kind, name }) => kind === target || name === target)
    .map((spec) => ({ ...spec, nodeFlags: inspectFlags(inspect, spec.name, names) }));
  for (const spec of served) await requireFreePorts(spec);
  await serveTogether(served, store, context);
}

function requireName(name: string, what: string, names: readonly string[]): void {
  if (names.includes(name)) return;
  throw new LabError(
    'unknown-name',
    `There is no ${what} named '${name}', so nothing was started. Use one of: ${[...new Set(names)].join(', ')}.`,
  );
}

/** If one of the processes fails, the others are shut down before its error is thrown. */
async function serveTogether(
  served: readonly (ServiceSpec & ProcessSpec)[],
  store: readonly ServiceSpec[],
  context: ServeContext,
): Promise<void> {
  const stop = new AbortController();
  const signal = AbortSignal.any([context.signal, stop.signal]);
  const dataDir = servedDataDir(context.checkout);
  const file = new TaskFile(dataDir, store, process.env);
  const housekeeping = new Housekeeping(context.log);
  const runs = served.map((spec) =>
    serveProcess(spec, { ...context, signal }, async ({ pid, ended }) => {
      if (pid !== undefined)
        housekeeping.run(`Lab commands cannot find ${spec.name}`, () => file.recordRun(spec.name, pid));
      if (spec.kind === 'catalog' && (await untilOpen([spec], ended)))
        await recordStart({ dataDir, env: process.env, log: context.log });
      if (spec.kind === 'frontend' && (await untilOpen(store, ended)))
        context.log(`The toy store is open: ${spec.url}`);
    }),
  );
  try {
    await Promise.all(runs);
  } finally {
    stop.abort();
    await Promise.allSettled(runs);
    file.remove();
  }
}

async function requireFreePorts({ name, env }: ServiceSpec): Promise<void> {
  for (const prefix of ['', 'INTERNAL_']) {
    const port = env[`${prefix}PORT`];
    if (port !== undefined && !(await isPortFree(Number(port), env[`${prefix}HOST`])))
      throw new LabError(
        'port-taken',
        `${name} was not started, because another process uses port ${port}. Stop that process, or set another PORT in the environment or in .env.local.`,
      );
  }
}

/** Waits until one process of each kind is ready and orders are accepted. Returns false if `signal` is aborted first. */
async function untilOpen(store: readonly ServiceSpec[], signal: AbortSignal): Promise<boolean> {
  // Health routes need no signature.
  await using peers = new ServicePeers(
    store,
    ({ url, nodeId }) => new UndiciTransport({ baseUrl: url, receiver: nodeId, connections: 1 }),
  );
  return await pollUntil(async () => {
    const results = await Promise.all(
      store.map(async ({ kind, name }) => ({ kind, readiness: await probeReadiness(peers.peer(name)) })),
    );
    const readyKinds = new Set(results.filter(({ readiness }) => readiness.ready).map(({ kind }) => kind));
    return results.every(
      ({ kind, readiness }) => readyKinds.has(kind) && !(readiness.ready && readiness.awaitsCatalog),
    );
  }, signal);
}
