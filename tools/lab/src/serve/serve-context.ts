import { setTimeout as sleep } from 'node:timers/promises';

export interface ServeContext {
  /** The absolute path of the repository root. */
  readonly checkout: string;
  readonly log: (text: string) => void;
  /** Aborted when the user stops the task. */
  readonly signal: AbortSignal;
}

const pollMs = 300;

/** Waits until `condition` holds. Returns false if `signal` is aborted first. */
export async function pollUntil(condition: () => boolean | Promise<boolean>, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    if (await condition()) return !signal.aborted;
    await sleep(pollMs);
  }
  return false;
}
