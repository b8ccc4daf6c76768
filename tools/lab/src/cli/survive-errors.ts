import { messageOf } from '../lab-error.js';

/** How many different errors are reported. The limit matters if the message of a recurring error varies. */
const reportedMax = 100;

/**
 * Reports each uncaught exception or unhandled rejection once on standard error, instead of ending the lab. The
 * processes of the store exit with the lab, but their data does not depend on the lab's state, so continuing is safe.
 */
export function surviveErrors(): void {
  const reported = new Set<string>();
  process.on('uncaughtException', (error: unknown) => {
    const message = messageOf(error);
    if (reported.has(message) || reported.size >= reportedMax) return;
    reported.add(message);
    const details = error instanceof Error ? (error.stack ?? message) : message;
    process.stderr.write(`The lab had an error, and keeps the store running: ${details}\n`);
  });
}
