import { expect, it } from '@jest/globals';
import { afterPromises } from './after-promises.js';

it('afterPromises runs its callback after a whole promise chain, and before the next callback of the same event loop turn', async () => {
  const steps: string[] = [];

  setImmediate(async () => {
    afterPromises(() => steps.push('write'));
    for (let count = 0; count < 20; count++) await Promise.resolve();
    steps.push('last answer');
  });
  await new Promise((resolve) => setImmediate(() => resolve(steps.push('next callback'))));

  expect(steps).toEqual(['last answer', 'write', 'next callback']);
});
