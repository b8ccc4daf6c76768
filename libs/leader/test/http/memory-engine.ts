import { type SharedLog, type SharedLogEngine, type Slot, genesis } from '../../src/log-store/shared-log.js';

/**
 * Creates an in-memory engine that several applications in one process can share. It stores no snapshots.
 *
 * @param queried - Called at the start of each read and append.
 * @param stored - Receives the slots of each log, by name.
 */
export function memoryEngine(
  queried: () => void = () => undefined,
  stored = new Map<string, Slot[]>(),
): SharedLogEngine {
  const logs = new Map<string, SharedLog>();
  const open = (name: string): SharedLog => {
    const slots = stored.getOrInsert(name, [{ ...genesis, record: new Uint8Array() }]);
    return logs.getOrInsertComputed(name, () => memoryLog(slots, queried));
  };
  return { kind: 'sharedLog', server: 'memory', leaseMs: 30_000, open };
}

function memoryLog(slots: Slot[], queried: () => void): SharedLog {
  const followers = new Set<() => void>();
  return {
    append: async (slot, after, id, record) => {
      queried();
      if (slots.length === slot && slots.at(-1)?.id === after) slots.push({ slot, id, record });
      for (const wake of followers) setImmediate(wake);
      return slots[slot]?.id === id ? 'appended' : 'refused';
    },
    read: async (from, slotsMax) => {
      queried();
      return slots.slice(from, from + slotsMax);
    },
    follow: (wake) => {
      followers.add(wake);
      return () => followers.delete(wake);
    },
    open: async () => undefined,
    saveSnapshot: async () => undefined,
    loadSnapshot: async () => undefined,
    trim: async () => undefined,
    close: async () => undefined,
  };
}
