import type { CommittedEntry } from '@quorumkit/leader';
import type { OrderCommand, OrderCommandResult } from '@toystore/domain/order';
import type { Store } from '../store/store.js';

interface Moment {
  readonly logMs: number;
  readonly worldMs: number;
}

/**
 * Checks two guarantees for idempotency keys. After its order ends, a key is remembered for the retention period, as
 * measured by the log's timestamps. It is never executed twice while its client may still retry, which also tests the
 * clocks that those timestamps come from.
 */
export class KeyWatch {
  /** When the order with each idempotency key was first executed, in simulated ms. */
  private readonly opened = new Map<string, number>();
  private readonly finished = new Map<string, Moment>();

  constructor(private readonly store: Store) {}

  /** Called for each entry when the first replica applies it. */
  applied(entry: CommittedEntry<OrderCommand>, result: OrderCommandResult, remembers: (key: string) => boolean): void {
    const { time, command } = entry;
    if (command.kind === 'intent' && result.kind === 'opened')
      this.begun(command.key, `entry ${entry.index} is another intent of it`);
    const { truth, world } = this.store;
    if (command.kind === 'sales') {
      for (const { key } of command.sales) this.finished.getOrInsert(key, { logMs: time, worldMs: world.now });
    }
    if (command.kind === 'outcomes') {
      for (const { intent } of command.outcomes) {
        const key = truth.intents.get(intent)?.key;
        if (key !== undefined) this.finished.getOrInsert(key, { logMs: time, worldMs: world.now });
      }
    }
    for (const [key, since] of this.finished) {
      if (remembers(key)) continue;
      this.finished.delete(key);
      this.forgotten(key, { logMs: time - since.logMs, worldMs: world.now - since.worldMs });
    }
  }

  /** Called for each order that the catalog sells or declines before the order is written to the order log. */
  taken(key: string, intent: number): void {
    this.begun(key, `sale ${-intent} is another one of it`);
  }

  private begun(key: string, again: string): void {
    const { world, options } = this.store;
    const before = this.opened.get(key);
    this.opened.set(key, before ?? world.now);
    if (before === undefined) return;
    const ageMs = world.now - before;
    if (ageMs < options.keys.clientLifeMs)
      world.violate('One Intent a Key', `${key} was used ${ageMs.toFixed(0)} ms ago, and ${again}`);
  }

  private forgotten(key: string, ages: Moment): void {
    const { store } = this;
    const { retentionMs, clientLifeMs } = store.options.keys;
    store.count('key forgotten');
    if (ages.logMs < retentionMs)
      store.world.violate(
        'Keys Remembered',
        `${key} is forgotten after ${ages.logMs} of ${retentionMs} ms of log time`,
      );
    if (ages.worldMs < clientLifeMs) {
      const after = `${ages.worldMs.toFixed(0)} ms`;
      store.world.violate(
        'Keys Remembered',
        `${key} is forgotten after ${after}, but its client may retry for ${clientLifeMs}`,
      );
    }
  }
}
