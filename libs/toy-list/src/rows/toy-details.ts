import { ProductDetails } from '@toystore/contracts';
import { folded } from '../cells/folded.js';
import { unescapedValue } from '../table/escaped-cells.js';
import { fieldRole } from '../table/list-options.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import { flagOf } from '../table/status-words.js';
import type { ToyColumns } from '../table/toy-columns.js';
import type { ToyFigures } from './toy-figures.js';

/**
 * Reads a row's optional product fields as their declared types, and omits empty cells. A cell that is not of its type
 * remains text, which the field's validation rule then rejects.
 */
export function readDetails(row: ProductRow, { fields, roles }: ToyColumns, figures: ToyFigures): ProductDetails {
  const details: Record<string, unknown> = {};
  for (const field of fields) {
    const cell = inheritedCell(row, roles.get(fieldRole(field))?.[0] ?? -1);
    if (cell === '') continue;
    const type: unknown = Reflect.getMetadata('design:type', ProductDetails.prototype, field);
    const value = unescapedValue(cell);
    details[field] =
      (type === Number ? figures.numberIn(value) : type === Boolean ? flagOf(folded(value)) : cell) ?? cell;
  }
  return details;
}
