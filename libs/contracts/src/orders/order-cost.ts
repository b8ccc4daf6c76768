import { OneOfProperty, PriceProperty } from '../validation/property.js';

/** The query of a public order route that requests at most the cost. `IncludeQuery` has every computed field. */
export class OrderQuery {
  @OneOfProperty(['cost'], { optional: true, description: '`cost` adds the cost of the order to the response' })
  readonly include?: 'cost';
}

/** Declares the optional `cost` property of an order in a public response. */
export const CostProperty = (): PropertyDecorator =>
  PriceProperty({
    optional: true,
    description:
      'price × quantity at the time of sale, in the currency of `GET /store`; present only if `include` names `cost`, and only if the store recorded it',
    example: 77.97,
  });
