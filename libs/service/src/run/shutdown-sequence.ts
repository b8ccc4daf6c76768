import type { JsonLogger } from '../log/json-logger.js';
import type { ShutdownStep } from '../module/before-shutdown.js';

/**
 * Runs a step and waits for at most `timeoutMs`. A step that fails or times out is logged and abandoned, so that the
 * remaining steps still run. Resolves to true if the step succeeded in time.
 */
export async function runStep({ name, run }: ShutdownStep, timeoutMs: number, logger: JsonLogger): Promise<boolean> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new Error(`did not finish within ${Math.round(timeoutMs)} ms`)), timeoutMs);
  try {
    await Promise.race([Promise.resolve().then(run), late]);
    return true;
  } catch (failure) {
    logger.write('error', 'shutdown step failed', { step: name, failure });
    return false;
  } finally {
    clearTimeout(timer);
  }
}
