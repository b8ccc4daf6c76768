import { LabError } from '../lab-error.js';

/**
 * Waits for a write that was sent to the toy store through its supervisor (the lab). If the user presses Ctrl-C or the
 * supervisor exits, the write may still be applied, so its outcome is reported as unknown.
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
