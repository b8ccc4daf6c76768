import { Injectable } from '@nestjs/common';
import { type CacheKey, CachePublisher, type Version } from '@quorumkit/cache';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import { productKey } from '../../products/product-key.js';
import type { DebitCommand, DebitReply, StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

type DebitRequest = Omit<DebitCommand, 'kind'>;

export type TakenDebits =
  /** `version` is the catalog's version after the batch. */
  | { readonly kind: 'answered'; readonly answers: readonly DebitReply[]; readonly version: Version }
  /** Rejected without effect: the catalog has already seen a newer leader of the order replicas, in `term`. */
  | { readonly kind: 'fenced'; readonly term: number };

/**
 * Executes a batch of debits with one durable write, and then invalidates the sold products in every cache. The batch
 * completes only when each cache has acknowledged the invalidation or its lease has expired.
 */
@Injectable()
export class TakeDebits {
  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    private readonly publisher: CachePublisher,
  ) {}

  async take(request: DebitRequest): Promise<TakenDebits> {
    const { term } = this.machine.ledger;
    // `StockLedger` also rejects an old term when it applies the entry. Checking here avoids a log write for each
    // attempt of a deposed order leader.
    if (request.term < term) return { kind: 'fenced', term };
    const { result, version } = await this.publisher.mutate<StockResult>(
      (committed) => keysToInvalidate(request, committed),
      async () => {
        const { index, result } = await this.log.propose({ kind: 'debit', ...request });
        return { sequence: index, result };
      },
    );
    if (result.kind === 'debited') return { kind: 'answered', answers: result.answers, version };
    if (result.kind === 'fenced') return result;
    throw new Error(`A batch of debits had an unexpected result of the kind ${result.kind}.`);
  }
}

/**
 * Returns the cache keys of the sold products, including those of repeated debits. The first attempt may have committed
 * and then lost its response, been interrupted while it waited for acknowledgements, or crashed. No client may learn of
 * a sale while a cache can still serve the stock from before it.
 */
function keysToInvalidate({ debits }: DebitRequest, result: StockResult): readonly CacheKey[] {
  if (result.kind !== 'debited') return [];
  const names = new Set<string>();
  result.answers.forEach(({ outcome }, offset) => {
    const name = debits[offset]?.name;
    if (outcome === 'sold' && name !== undefined) names.add(name);
  });
  return [...names].map(productKey);
}
