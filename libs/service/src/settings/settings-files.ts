import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readEnvironmentFile } from './environment-file.js';

/**
 * Environment variables that disable `.env` files in a child process. The child then cannot disagree with its parent's
 * settings, and a temporary store cannot pick up the database URL (`ENGINE`) of the user's own store.
 */
export const withoutSettingsFiles = { TOYSTORE_SETTINGS_FILES: 'off' } as const;

/** The settings files in the root of the checkout, in order of precedence. The working directory is not searched. */
export function settingsFilesIn(checkout: URL): string[] {
  return ['.env.local', '.env'].map((name) => join(fileURLToPath(checkout), name));
}

/**
 * Adds the settings in the checkout's `.env.local` and `.env` to `env`. A variable that is already defined keeps its
 * value, even an empty one. The services, the lab and the client all load their settings with this function.
 *
 * @returns The path of the file from which each added variable came.
 * @throws SettingsFileError if a file cannot be read or has an invalid line. `env` is then unchanged.
 */
export function loadSettingsFiles(checkout: URL, env: NodeJS.ProcessEnv = process.env): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  if (env['TOYSTORE_SETTINGS_FILES'] === withoutSettingsFiles.TOYSTORE_SETTINGS_FILES) return sources;
  const files = settingsFilesIn(checkout)
    // Skip directories: a directory named `.env` is usually a Python virtual environment.
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === false)
    .map((path) => ({ path, settings: readEnvironmentFile(path, 'dotenv') }));
  for (const { path, settings } of files)
    for (const [variable, value] of Object.entries(settings)) {
      if (env[variable] !== undefined) continue;
      env[variable] = value;
      sources.set(variable, path);
    }
  return sources;
}
