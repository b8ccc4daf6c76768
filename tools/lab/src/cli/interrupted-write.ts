import { LabError } from '../lab-error.js';

/**
 * Waits for a write that was sent to the lab. The store can still apply it after Ctrl-C or after the lab has ended, so
 * both are reported as an unknown outcome.
 */
export async function unlessInterrupted(
  sent: Promise<unknown>,
  unknownOutcome: (why: string) => LabError,
): Promise<unknown> {
  try {
    return await new Promise((resolve, reject) => {
      const interrupt = (): void => reject(unknownOutcome('the command was interrupted'));
      process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
      void sent.then(resolve, reject).finally(() => process.off('SIGINT', interrupt).off('SIGTERM', interrupt));
    });
  } catch (error) {
    const hasLabEnded = error instanceof LabError && error.code === 'no-store' && !error.definite;
    throw hasLabEnded ? unknownOutcome('the lab stopped responding') : error;
  }
}
