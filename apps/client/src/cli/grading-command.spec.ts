import { describe, expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { orderQuantityMax } from '../plan/session-plan.js';
import { clientProgram } from './program.js';

const manual = readFileSync(new URL('../../../../docs/teaching/stores.md', import.meta.url), 'utf8');

describe('the grading command in the manual', () => {
  it('orders about twice a second, and less than the initial stock of 100 items per toy', async () => {
    const args = /^npm run client -- (.*\\\n.*)/m.exec(manual)?.[1]?.split(/[\s\\]+/) ?? [];
    expect.assertions(2);

    await clientProgram(async ({ clients, prob: [prob = 0], pause = 0, seconds = Infinity, toys = [] }) => {
      const ordersPerSecond = (clients * prob * 1_000) / pause;

      expect(ordersPerSecond).toBeGreaterThan(1.5);
      expect((ordersPerSecond * seconds * (1 + orderQuantityMax)) / 2).toBeLessThan(100 * toys.length);
    }).parseAsync(args, { from: 'user' });
  });
});
