import { folded, matchesPattern } from '../cells/folded.js';
import { decidingCells, type RowSelection, whyNoToy } from '../rows/rows-for-sale.js';
import type { ToyFigures } from '../rows/toy-figures.js';
import { toyNameOf } from '../rows/toy-name.js';
import {
  candidateColumns,
  candidatesMax,
  columnChoice,
  mayHaveStock,
  stockForAll,
} from '../table/column-candidates.js';
import type { ListOptions } from '../table/list-options.js';
import type { ProductRow } from '../table/product-rows.js';
import { isForSale } from '../table/status-words.js';
import { type RequiredRole, requiredRoles, type ToyColumns } from '../table/toy-columns.js';
import type { Choice } from '../toys-problem.js';

/** For a list without any toy, offers to sell the rows that a status or `--only` excludes. */
export function excludedRowChoices(columns: ToyColumns, { all, parents }: RowSelection): readonly Choice[] {
  const { header, roles, only } = columns;
  const allows = (offset: number, value: string): boolean =>
    only.get(offset)?.some((pattern) => matchesPattern(pattern, value)) ??
    isForSale(value, header.words[offset] ?? '') !== false;
  const offers = new Set<string>();
  for (const each of all) {
    if (offers.size === candidatesMax) break;
    if (each.row.defect !== undefined || whyNoToy(each, columns) !== undefined) continue;
    const needed = [...(roles.get('status') ?? []), ...only.keys()].flatMap((offset) => {
      const cells = [...new Set(decidingCells(each, offset, columns, parents))];
      return cells.every((cell) => allows(offset, folded(cell)))
        ? []
        : cells.map((value) => header.option('only', offset, { value }));
    });
    if (needed.length > 0) offers.add(needed.join(' '));
  }
  return [...offers].map((options) => ({ options, effect: 'sell these excluded rows anyway' }));
}

/** Offers replacements for a detected name, quantity or price column that is unusable in every row. */
export function otherColumnChoices(
  sold: readonly ProductRow[],
  { columns, figures, options }: { columns: ToyColumns; figures: ToyFigures; options: ListOptions },
): readonly Choice[] {
  const { header, roles, assigned } = columns;
  const fails: Record<RequiredRole, (each: ProductRow) => boolean> = {
    name: (each) => toyNameOf(each, columns).product === '',
    quantity: (each) => figures.quantityOf(each).problem !== undefined,
    price: (each) => figures.priceOf(each).problem !== undefined,
  };
  const role = requiredRoles.find((each) => !assigned.has(each) && sold.every(fails[each]));
  if (role === undefined || sold.length === 0) return [];
  const rows = sold.map(({ row }) => row);
  if (role === 'quantity' && !mayHaveStock(header, rows, options))
    return (roles.get(role) ?? []).map((offset) => ({
      ...stockForAll,
      options: `${header.option('ignore', offset)} ${stockForAll.options}`,
    }));
  return candidateColumns(header, rows, role, options).map((each) => columnChoice(header, role, each));
}
