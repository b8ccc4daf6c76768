import { type ProductDetails, productsMax, toyListBytesMax, type ToyListReading } from '@toystore/contracts';
import { parentsWithOwnStock, suspectedParents } from '../ambiguities/doubtful-parents.js';
import type { ExistingToys, NamingContext } from '../rows/list-names.js';
import { describeUnused } from '../table/column-candidates.js';
import { type GivenOptions, readListOptions } from '../table/list-options.js';
import { contestedNames, pricesSetToCost, renamedToys, withdrawnToys } from './catalog-conflicts.js';
import { checkCurrency } from './list-currency.js';
import { listReading } from './list-reading.js';
import { withWarnings } from './list-warnings.js';
import { excludedRowChoices, otherColumnChoices } from '../ambiguities/nothing-to-sell.js';
import { decodeList } from '../encoding/list-text.js';
import { type RowSelection, selectRows } from '../rows/rows-for-sale.js';
import { unescapedRows } from '../table/escaped-cells.js';
import { assignColumns, textColumns } from '../table/toy-columns.js';
import { ToyFigures } from '../rows/toy-figures.js';
import { readToyRows, type Toy } from '../rows/toy-rows.js';
import { findToyTable } from '../table/toy-table.js';
import { type Choice, clipped, skipInvalid, ToyListError, type ToyProblem } from '../toys-problem.js';
import { undecidedColumns } from '../ambiguities/undecided-columns.js';
import { variantTotals } from '../ambiguities/variant-totals.js';

export type { Toy } from '../rows/toy-rows.js';

/** A toy list that cannot be imported. `reading` reports how its columns were interpreted, if that succeeded. */
export interface InvalidList {
  readonly kind: 'invalid';
  readonly problems: readonly ToyProblem[];
  readonly reading?: ToyListReading;
}

interface ValidList {
  readonly kind: 'valid';
  readonly toys: readonly Toy[];
  /** The optional product fields for which the list has a column. Absent if there are none. */
  readonly fields?: readonly (keyof ProductDetails)[];
  /** Set by `--bring-back`. `toys` includes the removed toys either way. */
  readonly bringBack?: true;
  readonly reading: ToyListReading;
}

export type ParsedList = ValidList | InvalidList;

interface ParseOptions {
  /** The encoding of the bytes, unless a byte-order mark or the options name one. The default is UTF-8. */
  readonly encoding?: string | undefined;
  readonly options?: GivenOptions;
  /** The catalog that the list is for. By default, it is empty. */
  readonly existing?: ExistingToys | undefined;
  /** The toys that were removed from that catalog. */
  readonly removed?: ExistingToys | undefined;
  /** The ISO 4217 code of the store's currency. Without it, a list may be in any currency. */
  readonly currency?: string | undefined;
}

const problemsMax = 25;
/** An import is one log entry of at most `toyListBytesMax`, which also needs room for the rest of the command. */
const storedBytesMax = toyListBytesMax - 4096;
/** The row limit exceeds the product limit, because an export also has rows for images, drafts and parent products. */
const rowsMax = 5 * productsMax;

/**
 * Reads a toy list from the bytes or the text of a CSV file. The list is invalid as a whole if a row cannot be read, or
 * if an unused column could change what is sold and no import option says how to treat that column.
 */
export function parseToys(
  list: Uint8Array | string,
  { encoding, options = {}, existing = new Map(), removed = new Map(), currency }: ParseOptions = {},
): ParsedList {
  try {
    const text =
      typeof list === 'string' ? list.replace(/^\ufeff/, '') : decodeList(list, options.encoding?.at(-1) ?? encoding);
    return readToys(text.replace(/\r\n?/g, '\n'), { options: readListOptions(options), existing, removed }, currency);
  } catch (error) {
    if (error instanceof ToyListError) return { kind: 'invalid', problems: error.problems };
    throw error;
  }
}

function readToys(text: string, given: Omit<NamingContext, 'columns'>, storeCurrency: string | undefined): ParsedList {
  const { options } = given;
  const { header, rows, above } = findToyTable(text, rowsMax, options);
  const columns = assignColumns(header, unescapedRows(rows), options);
  const selection = selectRows(unescapedRows(rows, textColumns(columns)), columns);
  if (selection.sold.length > productsMax)
    throw new ToyListError({
      where: `more than ${productsMax} products`,
      wanted: `a list of 1 to ${productsMax} products; select them with --only "COLUMN=VALUE" or --skip "COLUMN=VALUE"`,
    });
  const titles = above.map(({ line, cells }) => ({
    line,
    name: clipped(cells.find((cell) => cell !== '') ?? ''),
    reason: 'it is above the header',
  }));
  const stocked = parentsWithOwnStock(columns, selection);
  const lostStock = new Map(stocked.map(({ line, where }) => [line, where.replace(/^line \d+: /, '')]));
  const skipped = [
    ...titles,
    ...selection.skipped.map((row) => ({ ...row, reason: lostStock.get(row.line) ?? row.reason })),
  ];
  const withdrawn = withdrawnToys(selection, { ...given, columns });
  if (withdrawn.length > 0)
    return { kind: 'invalid', problems: shortened(withdrawn), reading: listReading(columns, { skipped }) };
  const suspected = options.ignoreOthers ? [] : suspectedParents(columns, selection);
  const undecided = [
    ...(options.skipInvalid ? [] : stocked),
    ...(options.ignoreOthers || suspected.length > 0 ? suspected : undecidedColumns(columns, selection)),
  ];
  if (undecided.length > 0)
    return { kind: 'invalid', problems: shortened(undecided), reading: listReading(columns, { skipped }) };

  const figures = new ToyFigures(selection.sold, columns, options, storeCurrency);
  const currency = checkCurrency(figures.currency, storeCurrency);
  const context = { ...given, columns, figures };
  const { toys, problems, ...read } = readToyRows(selection, context);
  const findings = { skipped: [...skipped, ...read.skipped], adjusted: read.adjusted };
  const reading = { ...listReading(columns, findings), ...currency };
  if (toys.length === 0) return { kind: 'invalid', problems: shortened(whyNoToys(selection, context)), reading };
  const canSkip = !problems.some(({ choices = [] }) => choices.some((choice) => choice.revealsVariants));
  if (problems.length > 0)
    return { kind: 'invalid', problems: shortened(offering(problems, canSkip ? [skipInvalid] : [])), reading };
  const unusable = new Set(read.skipped.map(({ line }) => line));
  const totals = variantTotals(columns, {
    ...selection,
    sold: selection.sold.filter(({ row }) => !unusable.has(row.line)),
  });
  if (totals.length > 0) return { kind: 'invalid', problems: shortened(totals), reading };
  const conflicts = [
    ...renamedToys(selection.sold, context),
    ...contestedNames(selection.sold, context).filter(({ line }) => !unusable.has(line)),
    ...pricesSetToCost(toys, context),
  ];
  if (conflicts.length > 0) return { kind: 'invalid', problems: shortened(conflicts), reading };
  const bytes = toys.reduce((sum, toy) => sum + Buffer.byteLength(JSON.stringify(toy)) + 1, 0);
  if (bytes > storedBytesMax)
    throw new ToyListError({
      where: `the toys need ${bytes} bytes in the log`,
      wanted: `split into lists that need at most ${storedBytesMax}`,
    });
  const { fields } = columns;
  return {
    kind: 'valid',
    toys,
    ...(fields.length > 0 && { fields }),
    ...(options.bringBack && { bringBack: true }),
    reading: withWarnings(reading, toys, []),
  };
}

/** Skipping rows cannot help a list without any toy, so this reports the problems of the skipped rows too. */
function whyNoToys(selection: RowSelection, context: Parameters<typeof readToyRows>[1]): readonly ToyProblem[] {
  const { columns, options } = context;
  const longNames = options.longNames === 'skip' ? 'reject' : options.longNames;
  const { problems } = readToyRows(selection, { ...context, options: { ...options, skipInvalid: false, longNames } });
  const allSkipped = { where: 'every row is skipped', wanted: 'a list with at least one toy for sale' };
  if (problems.some(({ choices = [] }) => choices.length > 0)) return problems;
  // A valid row counts as a duplicate of an invalid one until that one is skipped.
  const { toys } = readToyRows(selection, { ...context, options: { ...options, skipInvalid: true } });
  const advice = describeUnused(
    columns.header,
    selection.sold.map(({ row }) => row),
    [...columns.roles.values()].flat(),
  );
  return offering(
    problems.length > 0 ? problems.map((problem) => ({ ...problem, advice })) : [allSkipped],
    toys.length > 0
      ? [skipInvalid]
      : [...otherColumnChoices(selection.sold, context), ...excludedRowChoices(columns, selection)],
  );
}

function offering(problems: readonly ToyProblem[], more: readonly Choice[]): readonly ToyProblem[] {
  return problems.map((problem) => ({ ...problem, choices: [...(problem.choices ?? []), ...more] }));
}

/**
 * Replaces the problems beyond `problemsMax` with one summary. The summary keeps the import options that those problems
 * suggest as fixes, because the problems that are still listed may suggest different ones.
 */
function shortened(problems: readonly ToyProblem[]): readonly ToyProblem[] {
  if (problems.length <= problemsMax) return problems;
  const rest = problems.slice(problemsMax);
  const choices = new Map(rest.flatMap((problem) => problem.choices ?? []).map((choice) => [choice.options, choice]));
  const summary = { where: `${rest.length} more like these`, wanted: 'fixed as well' };
  return [...problems.slice(0, problemsMax), { ...summary, choices: [...choices.values()].slice(0, problemsMax) }];
}
