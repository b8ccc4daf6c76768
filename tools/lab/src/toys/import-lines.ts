import { toyListReadingLines } from '@toystore/contracts';
import { type Priced, priceText } from './price-text.js';
import type { RetriedImportReport } from './toy-list-transfer.js';

/** The maximum number of toys listed per kind of change. `--json` lists all of them. */
const shownMax = 20;

const appliedEarlier =
  'The catalog matches the list. An interrupted earlier attempt may have made the changes, which then count as unchanged.';

const toys = (count: number): string => (count === 1 ? '1 toy' : `${count} toys`);

/** Formats what an import changed or would change, and what it leaves unchanged. */
export function importLines({
  applied,
  added,
  repriced,
  updated,
  unchanged,
  unlisted,
  currency,
  reading,
  mayBeAppliedEarlier,
}: Priced<RetriedImportReport>): string {
  const price = (cents: number): string => priceText(cents, currency);
  const become = (count: number): string => (!applied ? 'would be' : count === 1 ? 'was' : 'were');
  return [
    ...(reading === undefined ? [] : toyListReadingLines(reading)),
    `${toys(added.length)} ${become(added.length)} added${added.length > 0 ? ':' : '.'}`,
    ...listed(added.map(({ name, priceCents, quantity }) => `${name}: ${price(priceCents)}, ${quantity} in stock`)),
    `${toys(repriced.length)} ${become(repriced.length)} repriced${repriced.length > 0 ? ':' : '.'}`,
    ...listed(repriced.map(({ name, fromCents, toCents }) => `${name}: ${price(fromCents)} → ${price(toCents)}`)),
    ...(updated === undefined ? [] : [`${toys(updated)} ${become(updated)} updated in other fields.`]),
    `Unchanged: ${toys(unchanged)} already at the listed price, ${toys(unlisted)} not in the list, and all existing stock.`,
    ...(mayBeAppliedEarlier ? [appliedEarlier] : []),
    ...(applied ? [] : ['Nothing was changed. To apply the changes, omit --dry-run.']),
  ].join('\n');
}

function listed(lines: readonly string[]): readonly string[] {
  const rest = lines.length - shownMax;
  return [...lines.slice(0, shownMax), ...(rest > 0 ? [`… and ${rest} more`] : [])].map((line) => `  ${line}`);
}
