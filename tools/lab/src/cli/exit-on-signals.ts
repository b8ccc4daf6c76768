import { constants } from 'node:os';

/**
 * Makes SIGINT and SIGTERM end a container's first process, for which the kernel ignores a signal without a handler. A
 * command that handles the signal itself still decides when to exit.
 */
export function exitOnUnhandledSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
    });
}
