import { describe, expect, it } from '@jest/globals';

import { propertySpecsOf } from '../validation/property-spec.js';

import { OrderContent } from './order-content.js';
import { computedFields, OrderView } from './order-view.js';
import { OrderPlacedView } from './place-order.js';

describe('the fields that the store computes', () => {
  const ofOrderView = propertySpecsOf(OrderView).slice(propertySpecsOf(OrderContent).length);
  const declared = ofOrderView.filter(({ name }) => name !== 'number');

  it('each have a property decorator in OrderView, without which clients drop them', () => {
    expect(declared.map(({ name }) => name)).toEqual(computedFields);
  });

  it('have the same decorators in OrderPlacedView', () => {
    expect(propertySpecsOf(OrderPlacedView).filter(({ name }) => name !== 'order_number')).toEqual(declared);
  });

  it('are optional, because old orders lack them', () => {
    expect(declared.filter(({ docs }) => docs.optional !== true)).toEqual([]);
  });
});
