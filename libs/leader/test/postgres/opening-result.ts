import type { SharedLog } from '../../src/log-store/shared-log.js';

/** Opens and closes the log. Returns `opened`, or the message of the error that prevented it from opening. */
export async function openingResult(log: SharedLog): Promise<string> {
  try {
    await log.open();
    return 'opened';
  } catch (error) {
    return (error as Error).message;
  } finally {
    await log.close();
  }
}
