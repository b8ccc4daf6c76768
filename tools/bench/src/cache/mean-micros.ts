/** Calls `operation` sequentially for the given time, and returns the mean duration of a call in µs. */
export async function meanMicros(seconds: number, operation: (sequence: number) => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  let count = 0;
  do await operation(count++);
  while (performance.now() - startedAtMs < seconds * 1000);
  return ((performance.now() - startedAtMs) * 1000) / count;
}
