import { Injectable, Logger } from '@nestjs/common';
import { KeyReusedError } from '@quorumkit/leader';
import {
  correctedQuantityMax,
  removedProductsMax,
  type ToyCorrection,
  type ToyCorrectionReport,
  unreachable,
} from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  type CorrectionOutcome,
  CorrectToys,
  StockStateMachine,
} from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { operatorDeadline } from '../stock/operator-deadline.js';
import { requireEpoch, toRetryableProblem } from '../stock/stock-problems.js';
import { describeCorrection } from './describe-correction.js';
import { parseCorrection } from './parse-correction.js';

const suggestionsMax = 3;

/** Changes or removes a toy for an operator. It reports a rejection by throwing a `ProblemError`. */
@Injectable()
export class CorrectionsService {
  // Operators filter the log by this context, so it does not follow the name of the class.
  private readonly logger: Logger = new Logger('CorrectionsController');

  constructor(
    private readonly correctToys: CorrectToys,
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
  ) {}

  /** Resolves when the correction is committed. A retry with the same key returns the figures of the first attempt. */
  async correct(request: ToyCorrection): Promise<ToyCorrectionReport> {
    const correction = parseCorrection(request);
    requireEpoch(this.epoch);
    const outcome = await this.correctToys
      .correct(correction, request.key, operatorDeadline())
      .catch((error: unknown) => {
        if (error instanceof KeyReusedError) throw new ProblemError('key-reused', error.message);
        throw toRetryableProblem('The correction was not applied', error, this.leadership);
      });
    if (outcome.kind !== 'corrected') throw this.problemOf(outcome, request);
    this.logger.log(describeCorrection(correction, outcome));
    // The first correction of its kind raises the log's version.
    const { before, after, replayed, first: endedRollback } = outcome;
    return { before, ...(after && { after }), replayed, endedRollback };
  }

  private problemOf(
    outcome: Exclude<CorrectionOutcome, { kind: 'corrected' }>,
    { name, key, add }: ToyCorrection,
  ): ProblemError {
    switch (outcome.kind) {
      case 'unknown': {
        const similar = this.machine.ledger.searchSimilar(name, suggestionsMax).map((each) => `'${each}'`);
        const advice =
          similar.length > 0 ? `Did you mean ${similar.join(' or ')}?` : 'To add a toy, import a toy list.';
        return new ProblemError('unknown-product', `There is no toy '${name}'. ${advice}`);
      }
      case 'removed':
        return new ProblemError(
          'unknown-product',
          `The toy '${name}' was removed earlier. To sell it again, import a toy list that contains it, with --bring-back.`,
        );
      case 'too_many_removed':
        return new ProblemError(
          'conflict',
          `The catalog has reached its limit of ${removedProductsMax} removed toys. Set the quantity to 0 instead.`,
        );
      case 'out_of_range':
        return new ProblemError(
          'conflict',
          `'${name}' had a stock of ${outcome.stock}, and adding ${add} would leave the range from 0 to ${correctedQuantityMax}. Check the number.`,
        );
      case 'key_reused':
        return new ProblemError('key-reused', `The key ${key} belongs to a different correction. Use a new key.`);
      case 'unsupported':
        return new ProblemError('not-implemented', outcome.blocker);
      case 'outcome_unknown':
        return new ProblemError('outcome-unknown', 'The correction may have been applied. Retry with the same key.', {
          cause: outcome.error,
        });
      default:
        return unreachable(outcome);
    }
  }
}
