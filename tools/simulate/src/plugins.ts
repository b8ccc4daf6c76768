import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import type { Campaign } from './campaign/campaign.js';
import { UsageError } from './command-line/usage-error.js';
import { inWorkspace } from './workspace.js';

/** What another tool adds to this tool's command line, as the exports of its `src/plugin.ts`. */
export interface Plugin {
  readonly campaigns: readonly Campaign[];
  readonly commands?: () => readonly Command[];
}

interface Plugins {
  readonly chaos: Plugin;
  readonly teach: Plugin & { watch(shown: { readonly recording: string }): Promise<void> };
}

/**
 * Loads a plugin by its path. Plugins import this project, so it cannot import them, and it builds and runs its own
 * campaigns without them.
 *
 * @throws UsageError if the plugin has not been built
 */
export async function loadPlugin<Name extends keyof Plugins>(name: Name): Promise<Plugins[Name]> {
  const file = inWorkspace(`tools/${name}/dist/plugin.js`);
  if (!existsSync(file)) throw new UsageError(`tools/${name} has not been built. Run: npm run build`);
  return (await import(pathToFileURL(file).href)) as Plugins[Name];
}
