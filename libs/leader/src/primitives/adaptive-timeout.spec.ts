import { describe, expect, it } from '@jest/globals';
import { AdaptiveTimeout } from './adaptive-timeout.js';

function after(steps: readonly (readonly ['expired' | 'responded', number])[]) {
  const timeout = new AdaptiveTimeout({ minMs: 100, maxMs: 700 });
  return steps.map(([event, ms]) => (timeout[event](ms), timeout.ms));
}

describe('AdaptiveTimeout', () => {
  it('doubles once for calls that expire together, up to its maximum', () => {
    expect(after([100, 100, 200, 400].map((ms) => ['expired', ms]))).toEqual([200, 200, 400, 700]);
  });

  it('follows a slow response immediately, and returns to its minimum after quick ones', () => {
    expect(after([200, 1, 1, 1].map((ms) => ['responded', ms]))).toEqual([600, 300, 150, 100]);
  });
});
