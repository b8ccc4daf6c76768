import { PriceProperty } from '../validation/property.js';

/** Declares the optional `cost` property of an order in a public response. */
export const CostProperty = (): PropertyDecorator =>
  PriceProperty({
    optional: true,
    description:
      'price × quantity at the time of sale, in the currency of `GET /store`; absent only if the store did not record it',
    example: 77.97,
  });
