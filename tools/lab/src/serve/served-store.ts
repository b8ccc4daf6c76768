import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { storeSettings } from '../cli/store-settings.js';
import { typedPath } from '../cli/typed-path.js';
import { LabError } from '../lab-error.js';
import { requireStartable } from '../moving/bootstrap-store.js';
import { catalogsIn } from '../store/catalog-count.js';
import { defaultPort } from '../store/defaults.js';
import { requireUnchangedEngine } from '../store/unchanged-engine.js';
import { engineEnvironment } from '../store/store-name.js';
import { type ServiceSpec, storeTopology } from '../topology/store-topology.js';

export function servedDataDir(checkout: string): string {
  return join(checkout, 'data', 'var');
}

/** The processes that `npm start` would run with the settings in `env`, but from their compiled modules. */
export function servedStore(checkout: string, env: NodeJS.ProcessEnv): readonly ServiceSpec[] {
  const dataDir = servedDataDir(checkout);
  try {
    const basePort = portIn(env);
    const settings = storeSettings(env, typedPath);
    mkdirSync(dataDir, { recursive: true });
    requireStartable(dataDir);
    requireUnchangedEngine(dataDir, env);
    return storeTopology({
      basePort,
      catalogs: catalogsIn(dataDir) ?? 1,
      dataDir,
      repoRoot: checkout,
      env: { ...settings, ...engineEnvironment(env, dataDir) },
    }).map((spec) => ({ ...spec, entry: join(checkout, 'apps', spec.kind, 'dist', 'main.js') }));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    throw error.reworded((text) => text.replace(/^npm start\b/, 'nx serve').replace(/^--port\b/, 'PORT'));
  }
}

function portIn({ PORT: port }: NodeJS.ProcessEnv): number {
  if (!port) return defaultPort;
  if (/^\d+$/.test(port)) return Number(port);
  throw new LabError(
    'invalid-command',
    `PORT must be a whole number, not ${JSON.stringify(port)}. Nothing was started.`,
  );
}
