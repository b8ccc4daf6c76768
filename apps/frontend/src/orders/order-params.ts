import { type OrderNumber, parseOrderNumber } from '@toystore/contracts';
import { ParsedBy, ProblemError } from '@toystore/service';

export class OrderParams {
  @ParsedBy(parseOrderNumber, () => new ProblemError('order-not-found', 'Order numbers are 0, 1, 2, …'))
  readonly number!: OrderNumber;
}
