import type { Fence } from '../../group/election/election.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { StorageFailedError } from '../../log-store/errors.js';
import type { FenceStore } from './fence-store.js';
import { SeenTerms } from './seen-terms.js';

/**
 * Stores the highest fencing term seen for each group in PostgreSQL or etcd, for processes that have no disk. All
 * instances of the service share the terms. Each instance reads the stored term at the first call from a group, and
 * again whenever it sees a new term.
 *
 * The guarantees are those of `DurableFences`. A term is stored as the log position of a snapshot, and the database
 * keeps the snapshot with the highest position. Two instances can therefore write concurrently without one lowering the
 * other's term.
 */
export class SharedFences implements FenceStore {
  private readonly seen = new SeenTerms();
  /** For each group, the highest term that is known to be stored in PostgreSQL or etcd. */
  private readonly stored = new Map<string, number>();
  private readonly exchanges = new Map<string, Promise<void>>();

  /** @param service - The name under which the database stores the terms that this service's instances share. */
  constructor(
    private readonly engine: SharedLogEngine,
    private readonly service: string,
  ) {}

  /**
   * @throws `StaleFenceError` or `ImplausibleFenceError`, as described in `FenceStore`.
   * @throws `StorageFailedError` while PostgreSQL or etcd is unavailable. The call must not be served in that case.
   */
  async admit(fence: Fence): Promise<void> {
    const { group, term } = fence;
    while (!this.stored.has(group)) await this.exchange(group);
    this.seen.admit(fence);
    while (term > (this.stored.get(group) ?? 0)) await this.exchange(group);
    this.seen.admit(fence);
  }

  highest(group: string): number {
    return this.seen.get(group) ?? 0;
  }

  /** Synchronizes the group's highest term with the database. Concurrent callers share the request in flight. */
  private exchange(group: string): Promise<void> {
    return this.exchanges.getOrInsertComputed(group, () =>
      this.exchangeOnce(group).finally(() => this.exchanges.delete(group)),
    );
  }

  private async exchangeOnce(group: string): Promise<void> {
    const log = this.engine.open(`${this.service}.fences.${group}`);
    try {
      await log.open();
      const own = this.highest(group);
      const others = (await log.loadSnapshot())?.mark.slot ?? 0;
      if (own > others) await log.saveSnapshot({ index: 0, term: own, slot: own, after: 'fence' }, new Uint8Array());
      this.stored.set(group, Math.max(own, others));
      this.seen.set(group, Math.max(this.highest(group), others));
    } catch (cause) {
      const advice = 'Retry when the server is available.';
      throw new StorageFailedError(`store the fence of group ${group}`, this.engine.server, { cause, advice });
    } finally {
      await log.close();
    }
  }
}
