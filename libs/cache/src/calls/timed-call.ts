import type { AdaptiveTimeout } from './adaptive-timeout.js';

/** Makes a call with the current timeout, and adapts the timeout to the call's duration. */
export async function timedCall<T>(
  timeout: AdaptiveTimeout,
  now: () => number,
  call: (timeoutMs: number) => Promise<T>,
): Promise<T> {
  const sentAt = now();
  try {
    const response = await call(timeout.ms);
    timeout.responded(now() - sentAt);
    return response;
  } catch (error) {
    // A quick failure, such as a refused connection, does not lengthen the timeout.
    timeout.expired(now() - sentAt);
    throw error;
  }
}
