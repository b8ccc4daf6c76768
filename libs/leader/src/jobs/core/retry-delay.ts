import type { JobState } from './job-record.js';

type RetryPolicy = Pick<JobState, 'retryDelayMs' | 'retryDelayMaxMs'>;

/** The longest delay after the given attempt. It doubles with each attempt, up to `retryDelayMaxMs`. */
export function longestRetryDelayMs({ retryDelayMs, retryDelayMaxMs }: RetryPolicy, attempt: number): number {
  return Math.max(retryDelayMs, Math.min(retryDelayMs * 2 ** attempt, retryDelayMaxMs ?? 0));
}

/**
 * Returns the delay between the end of an attempt and its retry. With `retryDelayMaxMs`, it is a random time between
 * half of `longestRetryDelayMs` and all of it, but at least `retryDelayMs`. Runs that failed together are therefore not
 * retried together, even once they have reached the bound.
 *
 * @param run - Identifies the run. It seeds the jitter, so that the decision stays a pure function.
 */
export function retryDelayMsOf(policy: RetryPolicy, attempt: number, run: string): number {
  const longest = longestRetryDelayMs(policy, attempt);
  const shortest = Math.max(policy.retryDelayMs, longest / 2);
  return Math.round(shortest + (longest - shortest) * fractionOf(`${run} ${attempt}`));
}

/** Maps text to a number from 0 to 1, evenly even for similar texts. */
function fractionOf(text: string): number {
  let hash = 0;
  for (let offset = 0; offset < text.length; offset++) {
    hash = Math.imul(hash ^ text.charCodeAt(offset), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return (hash >>> 0) / 2 ** 32;
}
