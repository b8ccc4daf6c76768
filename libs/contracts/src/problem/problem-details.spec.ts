import { describe, expect, it } from '@jest/globals';

import { problemDetails } from './problem-details.js';
import { type ProblemCode, problemCodeOf, problemTypes, problemTypeUri } from './problem-types.js';

describe('problemDetails', () => {
  it('returns the standard problem+json fields and the error field', () => {
    expect(problemDetails('unknown-product', "There is no product 'tuxx'.", { instance: '/products/tuxx' })).toEqual({
      type: 'urn:toystore:problem:unknown-product',
      title: 'There is no such product',
      status: 404,
      detail: "There is no product 'tuxx'.",
      instance: '/products/tuxx',
      error: { code: 404, message: "There is no product 'tuxx'." },
    });
  });

  it('does not let an extension field override a standard field', () => {
    const details = problemDetails('not-leader', 'Ask order-3.', {
      extensions: { leader: 'order-3', term: 7, status: 200, type: 'x' },
    });

    expect(details).toMatchObject({ leader: 'order-3', term: 7, status: 421, type: 'urn:toystore:problem:not-leader' });
  });
});

describe('problemCodeOf', () => {
  it.each(Object.keys(problemTypes) as ProblemCode[])('maps a problem type URI back to its error code: %s', (code) => {
    expect(problemCodeOf(problemTypeUri(code))).toBe(code);
  });

  it.each([['urn:toystore:problem:toString'], ['urn:toystore:problem:'], ['about:blank'], [undefined], [404]])(
    'returns undefined for the unknown type %j',
    (type) => {
      expect(problemCodeOf(type)).toBeUndefined();
    },
  );
});
