/** A promise together with the functions that settle it, so that a test controls when code continues. */
export interface Gate<T> {
  readonly passed: Promise<T>;
  open(value: T): void;
  fail(error: Error): void;
}

/**
 * Creates a promise that the test settles, for example to pause a load. The code under test awaits `passed`.
 * `open(value)` resolves that promise, and `fail(error)` rejects it.
 *
 * @example
 * ```ts
 * const gate = createGate<number>();
 * const price = cache.wrap('toys/tux', () => gate.passed);
 * // The load cannot finish yet.
 * gate.open(10);
 * await price; // 10
 * ```
 */
export function createGate<T = void>(): Gate<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  return { passed: promise, open: resolve, fail: reject };
}
