import { expect, it } from '@jest/globals';
import { importLines } from './import-lines.js';

it("importLines prints the prices of a toy import with the store's currency", () => {
  const repriced = [{ name: 'tux', fromCents: 2599, toCents: 1990 }];

  const text = importLines({ applied: true, added: [], repriced, unchanged: 0, unlisted: 0, currency: 'EUR' });

  expect(text).toContain('tux: 25.99 EUR → 19.90 EUR');
});
