import { loadSettingsFiles } from '@toystore/contracts/settings';
import type { Environment } from './read-config.js';
import { storeHome } from './store-home.js';

/**
 * Adds the repository's settings files to `process.env` immediately, because they decide which modules an application
 * imports. Returns the application's configuration factory, which throws if a file was invalid. The problem is then
 * reported like any other failed start, and not as an uncaught error during an import.
 */
export function loadSettings<Config>(checkout: URL, read: (env: Environment, home: string) => Config): () => Config {
  try {
    loadSettingsFiles(checkout);
    return () => read(process.env, storeHome(checkout));
  } catch (error) {
    return () => {
      throw error;
    };
  }
}
