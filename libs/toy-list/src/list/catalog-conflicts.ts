import { toDecimal } from '@toystore/contracts';
import { listNames, type NamingContext, unambiguousIn } from '../rows/list-names.js';
import type { RowSelection, WithdrawnRow } from '../rows/rows-for-sale.js';
import type { Toy } from '../rows/toy-rows.js';
import { identifierHeader } from '../table/column-words.js';
import type { ProductRow } from '../table/product-rows.js';
import { costAsPrice } from '../table/toy-columns.js';
import { quoted, type ToyProblem } from '../toys-problem.js';

/** Finds the toys that `--column option=` would add a second time, under a longer name and with their stock. */
export function renamedToys(rows: readonly ProductRow[], context: NamingContext): readonly ToyProblem[] {
  const { columns, options, existing } = context;
  const { header, roles } = columns;
  const given = options.columns.flatMap(({ role, column }) => (role === 'option' ? header.find(column) : []));
  if (given.length === 0 || existing.size === 0) return [];
  // An earlier import may have had the same options, except for an identifier.
  const earlier = [given, header.matching(identifierHeader)].map((omitted) => {
    const rest = (roles.get('option') ?? []).filter((offset) => !omitted.includes(offset));
    return unambiguousIn(
      existing,
      listNames(rows, { ...context, columns: { ...columns, roles: new Map(roles).set('option', rest) } }),
    );
  });
  return listNames(rows, context).flatMap(({ text }, offset) => {
    const known = earlier.find((names) => names[offset])?.[offset];
    if (known === undefined || existing.has(text)) return [];
    return {
      where: `line ${rows[offset]?.row.line}: --column option would add ${quoted(text)}, with its stock, alongside ${quoted(known.text)}`,
      wanted: 'imported with exactly the --column options of your earlier imports, adding none and dropping none',
      advice:
        'With those options, edit the name of a new toy, for example from "Kite" to "Kite (green)". For an existing toy, empty the newly filled cell.',
    };
  });
}

/** Finds the rows that `--long-names shorten` cannot name, because several rows may be the same stored toy. */
export function contestedNames(
  rows: readonly ProductRow[],
  context: NamingContext,
): readonly (ToyProblem & { readonly line: number })[] {
  const { options, existing, removed } = context;
  if (options.longNames !== 'shorten' || existing.size + removed.size === 0) return [];
  const names = listNames(rows, context);
  return rows.flatMap(({ row: { line } }, offset) => {
    const contested = names[offset]?.contested;
    if (contested === undefined) return [];
    const isRemoved = removed.has(contested);
    const steps = isRemoved ? 'import' : 'remove the existing toy with toys remove NAME, and import';
    return {
      where: `line ${line}: this name and another are both shortened to that of the ${isRemoved ? 'removed' : 'existing'} toy ${quoted(contested)}`,
      wanted: 'clear which row is that toy',
      advice: `Edit the start of the name of each other toy. Or ${steps} with --bring-back, which adds it again, with a tag and with the stock in this list.`,
      line,
    };
  });
}

/** Finds the existing toys that a status column withdraws. An import removes no toy, so they would stay for sale. */
export function withdrawnToys(
  { sold, withdrawn, parents }: RowSelection,
  context: NamingContext,
): readonly ToyProblem[] {
  if (withdrawn.length === 0 || context.existing.size === 0) return [];
  // An earlier import may have shortened a name that only an excluded row has now.
  const naming: NamingContext = { ...context, options: { ...context.options, longNames: 'shorten' } };
  const accounted = new Set(listNames(sold, naming).map(({ text }) => text));
  const isParent = ({ each }: WithdrawnRow): boolean => parents.has(each.row);
  // A name depends on the other rows that would be toys, which a parent never is.
  return [withdrawn.filter((row) => !isParent(row)), withdrawn.filter(isParent)].flatMap((rows) => {
    const names = rows.length === 0 ? [] : listNames([...rows.map(({ each }) => each), ...sold], naming);
    return rows.flatMap(({ each, reason }, offset) => {
      const name = names[offset]?.contested ?? names[offset]?.text ?? '';
      if (!context.existing.has(name) || accounted.has(name)) return [];
      accounted.add(name);
      return {
        where: `line ${each.row.line}: ${reason}, but the store sells ${JSON.stringify(name)}`,
        wanted: 'removed first, with toys remove NAME',
        advice:
          'An import never removes a toy. To keep selling a toy, change its status in the list, or delete its row.',
      };
    });
  });
}

/**
 * A supplier's delivery note has the same columns as a short toy list, but its `Cost` is what the shop has paid. Only
 * the store's original format, `Name,Quantity,Cost`, prices a new toy without confirmation.
 */
export function pricesSetToCost(toys: readonly Toy[], { columns, existing }: NamingContext): readonly ToyProblem[] {
  const { header, assigned } = columns;
  const [cost] = costAsPrice(header);
  if (cost === undefined || assigned.has('price')) return [];
  const isOriginalFormat = header.words.filter((word) => word !== '').join() === 'name,quantity,cost';
  const toy = toys.find(({ name, priceCents }) =>
    existing.has(name) ? existing.get(name) !== priceCents : !isOriginalFormat,
  );
  if (toy === undefined) return [];
  const [from, to] = [existing.get(toy.name), toy.priceCents].map((cents) =>
    cents === undefined ? undefined : toDecimal(cents).toFixed(2),
  );
  const option = header.option('column', cost, { role: 'price' }).replace(/"(price=\w+)"/, '$1');
  return [
    {
      where: `the column ${header.quoted(cost)} would set selling prices, such as that of ${quoted(toy.name)}${from === undefined ? '' : ` from ${from}`} to ${to}`,
      wanted: `confirmed with ${option} if customers pay it`,
      advice:
        'An import never changes existing stock. If this is a delivery note, book each row with toys set NAME --add N. Import new toys separately, with their selling prices.',
    },
  ];
}
