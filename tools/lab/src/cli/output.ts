import { LabError, messageOf } from '../lab-error.js';
import { commandsForStore, type StoreLocation } from '../hints/commands-for-store.js';

/** The destination of a command's result, which is either text or exactly one JSON document on stdout. */
export interface Output {
  readonly json: boolean;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
}

export function printResult(output: Output, result: unknown, text: () => string): void {
  output.stdout(output.json ? JSON.stringify(result) : text());
}

/**
 * Prints a command's error, with the suggested commands adapted to `store`. Returns the exit code: 2 if the command is
 * invalid or not available, otherwise 1.
 */
export function printFailure(output: Output, error: unknown, store: StoreLocation = {}): number {
  const message = commandsForStore(messageOf(error), store);
  output.stderr(
    error instanceof LabError ? message : `Unexpected: ${error instanceof Error ? (error.stack ?? message) : message}`,
  );
  if (output.json)
    output.stdout(JSON.stringify({ error: { code: error instanceof LabError ? error.code : 'internal', message } }));
  return error instanceof LabError ? error.exitCode : 1;
}
