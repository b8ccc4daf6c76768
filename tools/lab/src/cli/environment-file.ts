import { typedPath } from './typed-path.js';

/** The value of `--env` in a service's container, unless the user has typed a file. */
export const containerSettings = Symbol('container settings');

/** The source of the settings of a store that the lab did not start. */
export type EnvironmentFile = string | typeof containerSettings;

/** Like {@link typedPath}, for the value of `--env`. */
export function typedEnvironmentFile(file: EnvironmentFile): EnvironmentFile {
  return file === containerSettings ? file : typedPath(file);
}

/** Returns the name by which messages refer to the settings. */
export function settingsName(file: EnvironmentFile): string {
  return file === containerSettings ? "the container's settings" : file;
}

/** Adapts a message that tells the user to correct the file of `--env`, for a command that has read no such file. */
export function adviceForSettings(message: string, file: EnvironmentFile | undefined): string {
  return file === containerSettings ? message.replaceAll('the file that --env names', settingsName(file)) : message;
}
