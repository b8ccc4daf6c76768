import {
  parseDto,
  parseProductName,
  productNameLengthMax,
  productNameRule,
  type RowRemark,
  StockItem,
} from '@toystore/contracts';
import { describeUnused } from '../table/column-candidates.js';
import { distinguishingChoices } from './distinguishing-columns.js';
import { listNames, type NamingContext, unambiguousIn } from './list-names.js';
import type { RowSelection } from './rows-for-sale.js';
import { isTotalRow } from './total-row.js';
import { cellOf } from '../table/toy-columns.js';
import { readDetails } from './toy-details.js';
import type { ToyFigures } from './toy-figures.js';
import { isTooLong } from './toy-name.js';
import { type Choice, clipped, quoted, type ToyProblem } from '../toys-problem.js';

export type Toy = Readonly<StockItem>;

export interface ToyRows {
  readonly toys: Toy[];
  readonly problems: ToyProblem[];
  readonly skipped: RowRemark[];
  /** The rows whose values the import changed, for example by shortening the name. */
  readonly adjusted: RowRemark[];
}

const shorten: Choice = {
  options: '--long-names shorten',
  effect: `shorten names to ${productNameLengthMax} characters`,
};

/** Turns the rows that are for sale into toys, and collects the problems of all rows. */
export function readToyRows(
  { sold: rows, skipped }: RowSelection,
  context: NamingContext & { readonly figures: ToyFigures },
): ToyRows {
  const { columns, figures, options, existing } = context;
  const result: ToyRows = { toys: [], problems: [], skipped: [], adjusted: [] };
  const parts = listNames(rows, context);
  const fullNames = parts.map(({ product, suffix }) => product + suffix);
  const lineOfName = new Map<string, number>();
  const distinguishing = distinguishingChoices(rows, fullNames, columns, skipped, unambiguousIn(existing, parts));
  const unused = describeUnused(
    columns.header,
    rows.map(({ row }) => row),
    [...columns.roles.values()].flat(),
  );
  const advice =
    distinguishing.length > 0
      ? undefined
      : `If these rows are different toys, edit their names, as in "Kite (green)". ${unused}`.trim();

  for (const [offset, each] of rows.entries()) {
    const { line } = each.row;
    const text = parts[offset]?.text ?? '';
    const remark = (reason: string): RowRemark => ({ line, name: clipped(text), reason });
    if (options.longNames === 'skip' && isTooLong(text)) {
      result.skipped.push(remark(`its name is longer than ${productNameLengthMax} characters (--long-names)`));
      continue;
    }
    const name = parseProductName(text);
    const quantity = figures.quantityOf(each);
    const price = figures.priceOf(each);
    const cells = {
      name: cellOf(each.row, columns, 'name'),
      quantity: cellOf(each.row, columns, 'quantity'),
      price: cellOf(each.row, columns, 'price'),
    };
    const problems: ToyProblem[] = [];
    const sums = { quantity: quantity.value, priceCents: price.value };
    // To detect a totals row, use the row's own name cell, not a name inherited from above, unless it is a variant.
    const ownName = parts[offset]?.suffix === '' ? cells.name : text;
    // A variant repeats its product's handle, which may be a word for "total".
    const label = each.row.cells.find((cell, column) => cell && cell !== each.ancestors[0]?.cells[column]) ?? '';
    if (offset === rows.length - 1 && isTotalRow({ ...cells, name: ownName, label }, sums, result.toys)) {
      const where = `line ${line}: ${quoted(Object.values(cells).join(','))} looks like the total of the list`;
      problems.push({ where, wanted: 'left out; if it is a toy, give it another name or move it up' });
    } else if (cells.quantity === '' && cells.price === '' && price.problem !== undefined) {
      const where = `line ${line}: ${quoted(text)} without quantity and price`;
      problems.push({ where, wanted: 'a toy with both, or left out' });
    } else {
      const where = `line ${line}: name ${quoted(columns.isPlain ? cells.name : text)}`;
      const earlier = name === undefined ? undefined : lineOfName.get(name);
      if (name === undefined) {
        const choices = text === '' ? distinguishing : isTooLong(text) ? [shorten] : [];
        problems.push({ where, wanted: productNameRule, choices });
      }
      if (earlier !== undefined)
        problems.push({ where, wanted: `different from that of line ${earlier}`, choices: distinguishing, advice });
      problems.push(...[quantity.problem, price.problem].filter((problem) => problem !== undefined));
    }

    const toy = { name, ...sums, ...readDetails(each, columns, figures) };
    if (problems.length === 0) problems.push(...contractProblems(toy, line));

    const [problem] = problems;
    if (problem !== undefined && options.skipInvalid) {
      result.skipped.push(remark(`${problem.where.replace(/^line \d+: /, '')} must be ${problem.wanted}`));
      continue;
    }
    if (name !== undefined) lineOfName.getOrInsert(name, line);
    result.problems.push(...problems);
    if (problem !== undefined) continue;
    result.toys.push(toy as Toy);
    if (text !== fullNames[offset]) result.adjusted.push(remark('its name is shortened'));
    if (each.kind === 'variant' && each.ancestors.length === 0)
      result.adjusted.push(
        remark('its product is not in the list, so it is sold whatever the status of that product is'),
      );
    for (const { note } of [quantity, price]) if (note !== undefined) result.adjusted.push(remark(note));
  }
  return result;
}

/** Applies the rules with which a frontend parses the catalog's responses. One invalid toy would fail the whole list. */
function contractProblems(toy: Readonly<Record<string, unknown>>, line: number): readonly ToyProblem[] {
  const parsed = parseDto(StockItem, toy);
  return (parsed.ok ? [] : parsed.problems).map(({ pointer, detail }) => ({
    where: `line ${line}: ${pointer.slice(1)} ${quoted(String(toy[pointer.slice(1)] ?? ''))}`,
    wanted: /^(?:\w+ )?must be (.*)/.exec(detail)?.[1] ?? `valid: ${detail}`,
  }));
}
