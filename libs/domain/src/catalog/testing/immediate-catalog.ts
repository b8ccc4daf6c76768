import type { CacheKey, CachePublisher, Committed } from '@quorumkit/cache';
import type { Election, Outcome, ReplicatedLog } from '@quorumkit/leader';
import { PriceGate } from '../prices/price-gate.js';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

type Keys = CacheKey | readonly CacheKey[];

/** A fake catalog whose log applies proposals immediately, and whose cache publisher records the invalidations. */
export class ImmediateCatalog {
  readonly machine = new StockStateMachine();
  readonly proposals: StockCommand[] = [];
  readonly invalidated: { readonly keys: Keys; readonly sequence: number }[] = [];
  /** Tests set these hooks to make a stock write fail (by rejecting) or stall (by not resolving). */
  beforeCommit?: () => Promise<void>;
  beforeInvalidation?: () => Promise<void>;

  readonly log = {
    propose: async (command: StockCommand): Promise<Outcome<StockResult>> => {
      await this.beforeCommit?.();
      this.proposals.push(command);
      const result = this.apply(command);
      return { index: this.machine.ledger.sequence, term: 1, result, replayed: false };
    },
  } as unknown as ReplicatedLog<StockCommand, StockResult>;

  readonly prices = new PriceGate(this.log, { state: () => ({ term: 1 }) } as Election);

  readonly publisher = {
    mutate: async <T>(keys: Keys | ((result: T) => Keys), commit: () => Promise<Committed<T>>) => {
      const { result, sequence } = await commit();
      await this.beforeInvalidation?.();
      this.invalidated.push({ keys: typeof keys === 'function' ? keys(result) : keys, sequence });
      return { result, sequence };
    },
  } as unknown as CachePublisher;

  /** @param stock - The initial quantity by product name; all prices are 100 cents. Omit it for an empty catalog. */
  constructor(stock?: Readonly<Record<string, number>>) {
    const products = Object.entries(stock ?? {}).map(([name, quantity]) => ({ name, quantity, priceCents: 100 }));
    if (stock !== undefined) this.apply({ kind: 'load', products });
  }

  apply(command: StockCommand): StockResult {
    return this.machine.apply({ index: this.machine.ledger.sequence + 1, term: 1, time: 0, command });
  }
}
