import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import { type CacheKey, CachePublisher, wholeCollection } from '@quorumkit/cache';
import { LeaderError, type ProposeOptions } from '@quorumkit/leader';
import {
  correctedQuantityMax,
  logVersionWithCorrections,
  logVersionWithDeliveries,
  removedProductsMax,
} from '@toystore/contracts';
import { productCollection, productKey } from '../../products/product-key.js';
import { LogVersion } from '../../upgrade/log-version.js';
import { PriceGate } from '../prices/price-gate.js';
import type {
  CorrectCommand,
  Correction,
  CorrectionVerdict,
  DeliverCommand,
  Delivery,
} from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

export type CorrectionOutcome =
  /** `replayed` is true if this verdict is the stored result of an earlier request with the same idempotency key. */
  | (CorrectionVerdict & { readonly replayed: boolean })
  /** The idempotency key was already used for a different correction. Nothing was changed. */
  | { readonly kind: 'key_reused' }
  /** The catalog replicas named in `blocker` may not support this kind of change. Nothing changed. */
  | { readonly kind: 'unsupported'; readonly blocker: string }
  /** The toy's update may be committed, and the caches not invalidated yet. Retry with the same idempotency key. */
  | { readonly kind: 'outcome_unknown'; readonly error: unknown };

/** Sets the stock or price of a toy, adds to its stock, or removes it, once for each idempotency key. */
@Injectable()
export class CorrectToys {
  constructor(
    private readonly machine: StockStateMachine,
    private readonly prices: PriceGate,
    private readonly publisher: CachePublisher,
    private readonly logVersion: LogVersion,
  ) {}

  /**
   * Resolves to `corrected` when no cache can serve the earlier state. Rejects only if nothing was written.
   *
   * @param deadline - The deadline of the proposal, as for `ReplicatedLog.propose`.
   */
  async correct(correction: Correction | Delivery, key: string, deadline?: number): Promise<CorrectionOutcome> {
    const command = commandFor(correction);
    const needs = command.kind === 'deliver' ? logVersionWithDeliveries : logVersionWithCorrections;
    // The first command of each kind upgrades the log format. A mistyped name or number must not cause that upgrade, so
    // it is rejected here. After the upgrade, every command is proposed, because an earlier attempt with this
    // idempotency key may have removed the toy or its stock.
    const rejection = this.logVersion.current < needs ? this.rejectionOf(command) : undefined;
    if (rejection !== undefined) return { ...rejection, replayed: false };
    const blocker = await this.logVersion.upgradeBlockerFor(needs);
    if (blocker !== undefined) return { kind: 'unsupported', blocker };

    let mayBeWritten = false;
    try {
      const { result } = await this.publisher.mutate<CorrectionOutcome>(
        (outcome) => keysToInvalidate(correction, outcome),
        async () => {
          mayBeWritten = true;
          const result = await this.propose(correction, { key, deadline, needs }).catch((error: unknown) => {
            if (error instanceof LeaderError && error.definite) mayBeWritten = false;
            throw error;
          });
          return { sequence: this.machine.ledger.sequence, result };
        },
      );
      return result;
    } catch (error) {
      if (mayBeWritten) return { kind: 'outcome_unknown', error };
      throw error;
    }
  }

  private rejectionOf(command: CorrectCommand | DeliverCommand): CorrectionVerdict | undefined {
    const { ledger } = this.machine;
    if (command.kind === 'correct') return ledger.find(command.correction.name) ? undefined : { kind: 'unknown' };
    const verdict = ledger.planDelivery(command);
    return verdict.kind === 'corrected' ? undefined : verdict;
  }

  /** Proposes a toy's update or removal. The same entry upgrades the log format, so no upgrade happens without one. */
  private async propose(correction: Correction | Delivery, options: ProposeOptions): Promise<CorrectionOutcome> {
    // Only the correction identifies a retry, because the command also has limits that a release may change.
    const { result, replayed } = await this.prices.proposeChange(commandFor(correction), {
      ...options,
      replayIfDifferent: true,
    });
    if (result.kind !== 'correction') throw new Error(`A correction had a result of the kind ${result.kind}.`);
    return isDeepStrictEqual(result.correction, correction) ? { ...result.verdict, replayed } : { kind: 'key_reused' };
  }
}

function commandFor(change: Correction | Delivery): CorrectCommand | DeliverCommand {
  return change.action === 'add'
    ? { kind: 'deliver', delivery: change, quantityMax: correctedQuantityMax }
    : { kind: 'correct', correction: change, removedMax: removedProductsMax };
}

/**
 * A retry invalidates again, because the first attempt may have ended before the caches acknowledged. A removal
 * invalidates all products, because cached 404s for similar names may suggest the removed toy.
 */
function keysToInvalidate({ action, name }: Correction | Delivery, { kind }: CorrectionOutcome): readonly CacheKey[] {
  if (kind === 'corrected' && action !== 'remove') return [productKey(name)];
  return kind === 'corrected' || kind === 'removed' ? [wholeCollection(productCollection)] : [];
}
