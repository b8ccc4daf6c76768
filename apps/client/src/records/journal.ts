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

/**
 * Returns the orders for `store` that were journaled but never settled, oldest first. `warn` receives a message for
 * each invalid line, and for each unsettled order of another store.
 */
export function pendingOrders(
  journal: string,
  store: string,
  warn: (message: string) => void,
): readonly IntendedOrder[] {
  const open = new Map<string, IntendedOrder>();
  const foreign = new Map<string, string>();
  for (const [offset, text] of journal.split('\n').entries()) {
    if (text.trim() === '') continue;
    const line = parseJournalLine(text);
    if (line === undefined) warn(`line ${offset + 1} is not a journal entry, and is ignored.`);
    else if (line.kind === 'settled') for (const orders of [open, foreign]) orders.delete(line.key);
    else if (line.store === store) open.set(line.key, { key: line.key, name: line.name, quantity: line.quantity });
    else
      foreign.set(
        line.key,
        `line ${offset + 1} is an unresolved order at ${line.store}. Use that --url to resolve it.`,
      );
  }
  for (const message of foreign.values()) warn(message);
  return [...open.values()];
}

export function parseJournalLine(text: string): JournalLine | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text.trim());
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
