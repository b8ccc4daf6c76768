import type { ToyListReading } from '@toystore/contracts';
import { isSameCurrency } from '../cells/price-cell.js';

/** Adds `storeCurrency` to the import report if the toy list's prices are in a currency other than the shop's. */
export function comparedWithStore(reading: ToyListReading, storeCurrency: string): ToyListReading {
  const listed = reading.currency ?? reading.currencySign;
  return listed === undefined || isSameCurrency(listed, storeCurrency) ? reading : { ...reading, storeCurrency };
}
