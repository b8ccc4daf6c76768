import { describe, expect, it } from '@jest/globals';
import { arrivedAfter, isOrder, parseTrafficSettings } from './arrivals.js';

const settings = { perSecond: 40, orderShare: 0.25, seconds: 10 };

describe('the requests of simulated shoppers', () => {
  it('arrive at a constant rate until the duration has elapsed', () => {
    expect([0, 24, 25, 1_000, 60_000].map((ms) => arrivedAfter(ms, settings))).toEqual([0, 0, 1, 40, 400]);
  });

  it.each([
    [0, 0],
    [0.25, 10],
    [1, 40],
  ])('are orders, rather than reads, in the configured proportion %d', (orderShare, count) => {
    const orders = Array.from({ length: 40 }, (_, request) => isOrder(request, { ...settings, orderShare }));

    expect(orders.filter(Boolean)).toHaveLength(count);
  });

  it('are rejected if their settings exceed the limits, with every problem listed', () => {
    expect(parseTrafficSettings(settings)).toEqual(settings);
    expect(() => parseTrafficSettings({ perSecond: 201, orderShare: '1', seconds: 10 })).toThrow(
      "The shoppers were not started: 'perSecond' must be a number from 1 to 200; 'orderShare' must be a number from 0 to 1.",
    );
  });
});
