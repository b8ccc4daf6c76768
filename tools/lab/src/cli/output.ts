import { LabError, messageOf } from '../lab-error.js';
import { commandsForStore, type StoreLocation } from '../hints/commands-for-store.js';
import { adviceForSettings, type EnvironmentFile } from './environment-file.js';

/** The destination of a command's result, which is either text or exactly one JSON document on stdout. */
export interface Output {
  readonly json: boolean;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
}

/** The options with which a command has selected its store. */
export interface StoreOptions extends StoreLocation {
  readonly env?: EnvironmentFile;
}

export function printResult(output: Output, result: unknown, text: () => string): void {
  output.stdout(output.json ? JSON.stringify(result) : text());
}

/**
 * Prints a command's error, with the suggested commands adapted to `store`. Returns the exit code: 2 if the command is
 * invalid or not available, otherwise 1.
 */
export function printFailure(output: Output, error: unknown, store: StoreOptions = {}): number {
  const message = commandsForStore(adviceForSettings(messageOf(error), store.env), store);
  output.stderr(
    error instanceof LabError ? message : `Unexpected: ${error instanceof Error ? (error.stack ?? message) : message}`,
  );
  if (output.json)
    output.stdout(JSON.stringify({ error: { code: error instanceof LabError ? error.code : 'internal', message } }));
  return error instanceof LabError ? error.exitCode : 1;
}
