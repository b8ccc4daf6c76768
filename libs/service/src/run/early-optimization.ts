import { setFlagsFromString } from 'node:v8';

/**
 * V8 optimizes a function after thousands of calls. Most of an order's way runs once for a batch, so after each start a
 * store would take its first thousands of batches with slow code. This makes it a tenth of that.
 *
 * To be called when the service has started: what only runs at the start is not worth compiling.
 */
export function optimizeEarly(): void {
  const flag = flagFor(process.versions.v8);
  if (flag !== undefined) setFlagsFromString(flag);
}

/** V8 renames its flags, and complains of one that it does not know: a version that was not tried gets none. */
export function flagFor(v8Version: string): string | undefined {
  const major = Number.parseInt(v8Version, 10);
  if (v8Version.startsWith('11.3.')) return '--interrupt-budget=6758';
  return major >= 12 && major <= 14 ? '--invocation-count-for-turbofan=300' : undefined;
}
