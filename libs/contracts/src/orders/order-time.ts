import { TextProperty } from '../validation/property.js';

const example = '2027-01-04T02:31:00Z';

/** Declares the optional `time` property of an order in a response. */
export const TimeProperty = (): PropertyDecorator =>
  TextProperty({
    lengthMin: example.length,
    lengthMax: example.length,
    optional: true,
    description: 'the minute in UTC in which the store recorded the order; absent only if the store does not have it',
    example,
  });
