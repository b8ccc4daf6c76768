import type { IntendedOrder } from './order-records.js';

export type JournalLine =
  | ({
      readonly kind: 'intended';
      /** The store's URL. An idempotency key is only meaningful to the store to which it was sent. */
      readonly store: string;
    } & IntendedOrder)
  | { readonly kind: 'settled'; readonly key: string };

export function formatJournalLine(line: JournalLine): string {
  return `${JSON.stringify(line)}\n`;
}

/** Returns the orders for `store` that were journaled but never settled, oldest first. Invalid lines are ignored. */
export function pendingOrders(journal: string, store: string): readonly IntendedOrder[] {
  const open = new Map<string, IntendedOrder>();
  for (const text of journal.split('\n')) {
    const line = parseJournalLine(text);
    if (line === undefined) continue;
    if (line.kind === 'settled') open.delete(line.key);
    else if (line.store === store) open.set(line.key, { key: line.key, name: line.name, quantity: line.quantity });
  }
  return [...open.values()];
}

function parseJournalLine(text: string): JournalLine | undefined {
  if (text === '') return undefined;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // A crash can tear only the last line. It is safe to ignore, because an order is sent only after it is journaled.
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
  const { kind, key, name, quantity, store } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof key !== 'string') return undefined;
  if (kind === 'settled') return { kind, key };
  if (kind !== 'intended' || typeof name !== 'string' || typeof quantity !== 'number' || typeof store !== 'string')
    return undefined;
  return { kind, key, name, quantity, store };
}
