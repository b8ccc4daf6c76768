import { Body, Controller, HttpCode, Logger, Post } from '@nestjs/common';
import {
  catalogRoutes,
  correctedQuantityMax,
  removedProductsMax,
  ToyCorrection,
  type ToyCorrectionReport,
  unreachable,
} from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  type Correction,
  type CorrectionOutcome,
  CorrectToys,
  type Delivery,
  StockStateMachine,
} from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { operatorDeadline } from '../stock/operator-deadline.js';
import { requireEpoch, toRetryableProblem } from '../stock/stock-problems.js';
import { describeCorrection } from './describe-correction.js';

const suggestionsMax = 3;

/**
 * Lets an operator change or remove a toy. Status 504 means that the outcome is unknown. After 4xx, 501 and 503,
 * nothing was changed.
 */
@Controller([catalogRoutes.corrections, catalogRoutes.deliveries])
export class CorrectionsController {
  private readonly logger: Logger = new Logger(CorrectionsController.name);

  constructor(
    private readonly corrections: CorrectToys,
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
  ) {}

  @Post()
  @HttpCode(200)
  async correct(@Body() request: ToyCorrection): Promise<ToyCorrectionReport> {
    const correction = correctionOf(request);
    requireEpoch(this.epoch);
    const outcome = await this.corrections
      .correct(correction, request.key, operatorDeadline())
      .catch((error: unknown) => {
        throw toRetryableProblem('The correction was not applied', error, this.leadership);
      });
    if (outcome.kind !== 'corrected') throw this.problemOf(outcome, request);
    this.logger.log(describeCorrection(correction, outcome));
    const { before, after, replayed, first } = outcome;
    return { before, ...(after && { after }), replayed, endedRollback: first };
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
          `The toy '${name}' was removed earlier. To sell it again, import a toy list that contains it.`,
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

function correctionOf({ key, action, name, quantity, add, priceCents }: ToyCorrection): Correction | Delivery {
  if (!/^[!-~]+$/.test(key)) throw new ProblemError('validation-failed', 'A key consists of visible ASCII characters.');
  const figures = { ...(quantity !== undefined && { quantity }), ...(priceCents !== undefined && { priceCents }) };
  if (add !== undefined) {
    if (action === 'set' && quantity === undefined && add !== 0) return { action: 'add', name, units: add, ...figures };
    throw new ProblemError('validation-failed', "'add' must not be 0, and needs the action 'set' without a quantity.");
  }
  const hasFigures = Object.keys(figures).length > 0;
  if (action === 'set' && hasFigures) return { action, name, ...figures };
  if (action === 'remove' && !hasFigures) return { action, name };
  throw new ProblemError('validation-failed', "'set' needs a quantity, a price or both, and 'remove' takes neither.");
}
