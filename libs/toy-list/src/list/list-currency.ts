import type { ToyListReading } from '@toystore/contracts';
import { isCurrencyCode, isSameCurrency } from '../cells/currency-signs.js';
import { ToyListError } from '../toys-problem.js';

/**
 * Returns what the import report says about the currency of a list. A shared sign such as `$` proves no currency, so
 * it causes only a warning if the store's currency does not use it.
 *
 * @param listed an ISO 4217 code, or a sign that does not identify one
 * @throws ToyListError if the list is certainly in another currency than the store
 */
export function checkCurrency(
  listed: string | undefined,
  storeCurrency: string | undefined,
): Pick<ToyListReading, 'currency' | 'currencySign' | 'storeCurrency'> {
  if (listed === undefined) return {};
  const differs = storeCurrency !== undefined && !isSameCurrency(listed, storeCurrency);
  if (!isCurrencyCode(listed)) return { currencySign: listed, ...(differs && { storeCurrency }) };
  if (!differs) return { currency: listed };
  throw new ToyListError({
    where: `the list has prices in ${listed}`,
    wanted: `in ${storeCurrency}, which is the store's CURRENCY`,
    advice: `Convert the prices in the list to ${storeCurrency}. Or start the store with CURRENCY=${listed}, which shows the prices of any existing toys in ${listed} too, without converting them.`,
  });
}
