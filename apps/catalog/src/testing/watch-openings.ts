import { CachePublisher } from '@quorumkit/cache';

/**
 * Notes when a catalog last opened its `CachePublisher`, which starts the wait for earlier cache leases. A test learns of
 * the opening only later, so a time that the test takes itself would miss any stall in between.
 */
export function watchOpenings(): Disposable & { elapsedMs(): number } {
  const { open } = CachePublisher.prototype;
  let openedAt = NaN;
  CachePublisher.prototype.open = function (...args) {
    openedAt = performance.now();
    open.apply(this, args);
  };
  return {
    elapsedMs: () => performance.now() - openedAt,
    [Symbol.dispose]: () => void (CachePublisher.prototype.open = open),
  };
}
