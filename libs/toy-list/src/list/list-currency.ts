import type { ToyListReading } from '@toystore/contracts';
import { isSameCurrency } from '../cells/price-cell.js';

/** Adds `storeCurrency` to the report if the list shows a currency that is not the store's. */
export function comparedWithStore(reading: ToyListReading, storeCurrency: string): ToyListReading {
  const listed = reading.currency ?? reading.currencySign;
  return listed === undefined || isSameCurrency(listed, storeCurrency) ? reading : { ...reading, storeCurrency };
}
