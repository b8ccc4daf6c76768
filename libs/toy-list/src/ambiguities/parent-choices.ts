import { foldedOnce } from '../rows/once-per-cell.js';
import { decidingCells, type RowSelection } from '../rows/rows-for-sale.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import type { ToyColumns } from '../table/toy-columns.js';
import type { Choice } from '../toys-problem.js';

/** Whether `--only "STOCK=*"` confirms that the rows which look like parents are toys. */
export function isConfirmed({ roles, only }: ToyColumns): boolean {
  return only.get(roles.get('quantity')?.[0] ?? -1)?.includes('*') === true;
}

export function confirmChoice({ header, roles }: ToyColumns): Choice {
  const [quantity] = roles.get('quantity') ?? [];
  const effect = 'sell every row that looks like a parent as a toy of its own';
  return quantity === undefined
    ? { options: '--ignore-others', effect: `${effect}, and ignore all unused columns` }
    : { options: header.option('only', quantity, { value: '*' }), effect };
}

/** Returns a function that suggests a `--skip` option for a total, if there is one that skips nothing but totals. */
export function skipChoices(
  offsets: readonly number[],
  columns: ToyColumns,
  { sold, parents }: RowSelection,
  isTotal: (each: ProductRow) => boolean,
): (total: ProductRow) => readonly Choice[] {
  const others = sold.filter((each) => !isTotal(each));
  const usedByOthers = offsets.map((offset) => ({
    offset,
    values: new Set(
      others.flatMap((each) => decidingCells(each, offset, columns, parents).map((cell) => foldedOnce(cell, columns))),
    ),
  }));
  return (total) => {
    for (const { offset, values } of usedByOthers) {
      const value = inheritedCell(total, offset);
      const options = columns.header.option('skip', offset, { value });
      // A wildcard replaces what cannot be typed into a shell, and could match other rows.
      if (!values.has(foldedOnce(value, columns)) && !options.includes('*'))
        return [{ options, effect: 'skip the parent' }];
    }
    return [];
  };
}
