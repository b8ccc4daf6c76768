import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  loadSettingsFiles,
  misspelledSettings,
  readEnvironmentFile,
  SettingsFileError,
  settingsFilesIn,
} from '@toystore/service/settings';
import type { Environment } from '@toystore/service';
import { LabError } from '../lab-error.js';
import { containerSettings, type EnvironmentFile } from './environment-file.js';
import { decidedByTheLab, pathVariables } from './store-settings.js';

const thisCheckout = new URL('../../../../', import.meta.url);

/**
 * Adds the checkout's settings files to `env`, for a command that starts a store. The files may also configure a
 * process that is started by hand, so a setting that the lab assigns per process is skipped instead of rejected.
 *
 * @returns A notice for each skipped setting, and for each misspelled one in the files or the environment.
 */
export function loadLabSettings(env: NodeJS.ProcessEnv = process.env, checkout: URL = thisCheckout): string[] {
  const files = asLabError(() => loadSettingsFiles(checkout, env));
  const notices = misspelledSettings(env, (variable) => files.get(variable));
  for (const [variable, file] of files) {
    const value = env[variable];
    const reason = Object.hasOwn(decidedByTheLab, variable) ? decidedByTheLab[variable] : undefined;
    if (value && reason) notices.push(`${variable} in ${file} is not used: ${reason}.`);
    if (!value || reason) Reflect.deleteProperty(env, variable);
    else if (pathVariables.includes(variable)) env[variable] = resolve(fileURLToPath(checkout), value);
  }
  return notices;
}

/**
 * Reads the file that `--env` names: as dotenv if it is a settings file of this checkout, otherwise in systemd's
 * format. Warns about misspelled settings, by default on standard error.
 */
export function readMembersFile(file: EnvironmentFile, warn: (message: string) => void = console.warn): Environment {
  const path = file === containerSettings ? undefined : file;
  const settings = path === undefined ? process.env : settingsInFile(path);
  for (const warning of misspelledSettings(settings, () => path)) warn(warning);
  return settings;
}

function settingsInFile(path: string): Environment {
  const format = settingsFilesIn(thisCheckout).includes(path) ? 'dotenv' : 'systemd';
  return asLabError(() => readEnvironmentFile(path, format));
}

function asLabError<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw cause instanceof SettingsFileError ? new LabError('invalid-command', cause.message, { cause }) : cause;
  }
}
