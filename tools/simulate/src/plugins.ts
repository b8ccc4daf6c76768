import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import type { Campaign } from './campaign/campaign.js';
import { UsageError } from './command-line/usage-error.js';
import { inWorkspace } from './workspace.js';

/** The simulations and commands that another tool's `src/plugin.ts` adds to the simulator's command line. */
export interface Plugin {
  readonly campaigns: readonly Campaign[];
  readonly commands?: () => readonly Command[];
}

interface Plugins {
  readonly chaos: Plugin;
  readonly teach: Plugin & { watch(shown: { readonly recording: string }): Promise<void> };
}

/**
 * Loads another tool's plugin by its file path. A static import would be circular, because the plugins import the
 * simulator, which must also build and run without them.
 *
 * @throws UsageError if the plugin has not been built
 */
export async function loadPlugin<Name extends keyof Plugins>(name: Name): Promise<Plugins[Name]> {
  const file = inWorkspace(`tools/${name}/dist/plugin.js`);
  if (!existsSync(file)) throw new UsageError(`tools/${name} has not been built. Run: npm run build`);
  return (await import(pathToFileURL(file).href)) as Plugins[Name];
}
