import { parseOrderNumber } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import { ParsedBy } from '../validation/parsed-by.decorator.js';

export class OrderParams {
  @ParsedBy(parseOrderNumber, () => new ProblemError('order-not-found', 'Order numbers are 0, 1, 2, …'))
  readonly number!: string;
}
