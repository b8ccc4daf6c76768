import { misspelledSettings } from '../settings/misspelled-settings.js';
import { loadSettingsFiles, withoutSettingsFiles } from '../settings/settings-files.js';
import { JsonLogger } from '../log/json-logger.js';
import { logLevels } from '../log/log-level.js';
import type { Environment } from './read-config.js';
import { storeHome } from './store-home.js';

/**
 * Adds the repository's settings files to `process.env` immediately, because they decide which modules an application
 * imports. Returns the application's configuration factory, which throws if a file was invalid. The problem is then
 * reported like any other failed start, and not as an uncaught error during an import.
 *
 * A variable that is probably a misspelled setting is logged as a warning.
 */
export function loadSettings<Config>(checkout: URL, read: (env: Environment, home: string) => Config): () => Config {
  try {
    warnOfMisspellings(process.env, loadSettingsFiles(checkout));
    return () => read(process.env, storeHome(checkout));
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** The application's logger does not exist yet, and never will if the misspelling makes the start fail. */
function warnOfMisspellings(env: Environment, files: ReadonlyMap<string, string>): void {
  // The lab has loaded the settings for all its processes, and has already warned.
  if (env['TOYSTORE_SETTINGS_FILES'] === withoutSettingsFiles.TOYSTORE_SETTINGS_FILES) return;
  const level = logLevels.find((each) => each === env['LOG_LEVEL']) ?? 'info';
  for (const warning of misspelledSettings(env, (variable) => files.get(variable)))
    new JsonLogger({ level, worker: env['NODE_ID'] || 'starting' }).write('warn', warning);
}
