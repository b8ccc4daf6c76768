import { randomUUID } from 'node:crypto';
import { logVersionMin } from '@toystore/contracts';
import { StockStateMachine } from '@toystore/domain/catalog';
import { OrderStateMachine, type RecordedSale } from '@toystore/domain/order';
import { toys } from '@toystore/harness';
import { writeStoreFile } from '@toystore/lab';

const dayMs = 24 * 60 * 60 * 1000;
const salesPerEntry = 250;
const term = 1;
/** A placeholder of realistic length for an order's request hash. Only a retry would compare it, and there are none. */
const fingerprint = '0123456789abcdef';

/**
 * Writes the export file of a store with the given number of orders, spread over the given days until now. It calls the
 * catalog and order state machines directly, which is much faster than running the services.
 */
export async function writeGrownStore(
  file: string,
  { orders, days }: { readonly orders: number; readonly days: number },
): Promise<void> {
  const stock = new StockStateMachine();
  const ledger = new OrderStateMachine();
  const endsAt = Date.now();
  const startsAt = endsAt - days * dayMs;
  const products = toys.map((name) => ({ name, quantity: 100_000_000, priceCents: 999 }));
  let index = 1;
  const sell = (command: Parameters<typeof stock.apply>[0]['command']): void =>
    void stock.apply({ index: index++, term, time: startsAt, command });
  sell({ kind: 'load', products });
  const till = index;
  sell({ kind: 'till', term });
  for (let first = 1; first <= orders; first += salesPerEntry) {
    const sales = Array.from({ length: Math.min(salesPerEntry, orders - first + 1) }, (_, offset) =>
      saleOf(first + offset),
    );
    sell({ kind: 'sales', term, till, first, recordedThrough: first - 1, orders: sales });
    const time = Math.round(startsAt + ((endsAt - startsAt) * first) / orders);
    const command = { kind: 'sales', first, sales, version: `${term};${index - 1}`, recordedAt: time } as const;
    ledger.apply({ index: index - 1, term, time, command });
  }
  const head = {
    format: 'toystore-export',
    version: 1,
    exportedAt: new Date(endsAt).toISOString(),
    orders,
    hash: ledger.digest(),
  } as const;
  async function* states() {
    yield [
      'orders',
      stateOf('orders', { index, time: endsAt, needs: logVersionMin, state: ledger.snapshot() }),
    ] as const;
    yield [
      'catalog',
      stateOf('catalog', { index, time: endsAt, needs: logVersionMin, state: stock.snapshot() }),
    ] as const;
  }
  await writeStoreFile(file, head, states());
}

function saleOf(number: number): RecordedSale {
  const name = toys[number % toys.length] as string;
  return { key: randomUUID(), fingerprint, name, quantity: 1, outcome: 'sold' };
}

/** Encodes a group's state in the format of `HostedGroup.exportState`. */
function stateOf(
  group: string,
  { index, time, needs, state }: { index: number; time: number; needs: number; state: unknown },
): Buffer {
  const contents = { version: 4, time, leadership: { term, ms: 0 }, results: [], state, needs };
  return Buffer.from(`${JSON.stringify({ format: 1, group, index, term })}\n${JSON.stringify(contents)}`);
}
