import { identifierHeader } from '../table/column-words.js';
import { folded } from '../cells/folded.js';
import { keyIn, keyIndexes, referencesIn } from '../table/parent-references.js';
import { inheritedCell, type ProductRow, type Row } from '../table/product-rows.js';
import { cellOf, cellsOf, type ToyColumns } from '../table/toy-columns.js';
import { type Choice, ToyListError } from '../toys-problem.js';
import { foldedOnce } from './once-per-cell.js';

const depthMax = 8;

/**
 * Finds the rows that are parents of product variants, although no type column says so. A row is a parent if another
 * row refers to it, or if it lacks the options (such as size) that its product's other rows have. The order of the rows
 * does not matter.
 *
 * @throws ToyListError if the references form a cycle
 */
export function withInferredParents(all: readonly ProductRow[], columns: ToyColumns): readonly ProductRow[] {
  const rows = all.map(({ row }) => row);
  const column = (columns.roles.get('parent') ?? columns.roles.get('product'))?.[0];
  const name = columns.roles.get('name')?.[0] ?? -1;
  const references =
    column === undefined ? new Map<Row, Row>() : referencesIn(rows, column, keyIndexes(columns.header, rows, name));
  // Without a parent column, rows are linked by a product id that all variants share. A row that has such an id itself
  // is then not a parent: it may be a variant whose name happens to equal the id.
  const isReference = ([, parent]: readonly [Row, Row]): boolean =>
    columns.roles.has('parent') || cellOf(parent, columns, 'product') === '';
  const sets = new Set(all.filter(({ kind }) => kind === 'set').map(({ row }) => row));
  const parentOf = new Map([...references].filter((link) => isReference(link) && !sets.has(link[1])));

  const products = Map.groupBy(
    all.filter(({ row, kind }) => kind === 'product' && !parentOf.has(row)),
    (each) =>
      foldedOnce(inheritedCell(each, columns.roles.get('product')?.[0] ?? -1) || inheritedCell(each, name), columns),
  );
  for (const product of products.values())
    if (product.length > 1) for (const [row, parent] of linksByOptions(product, columns)) parentOf.set(row, parent);

  const canIgnore = column !== undefined && (columns.roles.has('parent') || !columns.assigned.has('product'));
  const unlink = canIgnore
    ? [{ options: columns.header.option('ignore', column), effect: 'do not link rows by this column' }]
    : [];
  const parents = new Set(parentOf.values());
  const parentColumn = columns.roles.get('parent')?.[0] ?? -1;
  return all.map((each): ProductRow => {
    const inferred = ancestorsOf(each.row, parentOf, unlink);
    if (parents.has(each.row))
      return { row: each.row, kind: each.kind === 'parent' ? 'parent' : 'inferred-parent', ancestors: inferred };
    if (inferred.length === 0) return each;
    if (each.kind !== 'attachment' && keyIn(each.row, parentColumn) !== '')
      return { row: each.row, kind: 'variant', ancestors: inferred };
    return { ...each, ancestors: [...new Set([...inferred, ...each.ancestors])] };
  });
}

function ancestorsOf(row: Row, parentOf: ReadonlyMap<Row, Row>, choices: readonly Choice[]): readonly Row[] {
  const ancestors: Row[] = [];
  for (let parent = parentOf.get(row); parent !== undefined; parent = parentOf.get(parent)) {
    if (ancestors.push(parent) > depthMax)
      throw new ToyListError({
        where: `line ${row.line}: its parents on ${linesOf([...new Set(ancestors)])} form a cycle or too long a chain`,
        wanted: `a variant with at most ${depthMax} parents above it`,
        choices,
      });
  }
  return ancestors;
}

/** Links each variant row to the parent row whose option values are a prefix of its own: (red, L) to (red). */
function linksByOptions(product: readonly ProductRow[], columns: ToyColumns): readonly (readonly [Row, Row])[] {
  const nameOf = (row: Row): string => foldedOnce(cellOf(row, columns, 'name'), columns);
  const [shortest = ''] = product.map(({ row }) => nameOf(row)).sort((a, b) => a.length - b.length);
  const described = describingOptions(columns);
  const offsets = described.length > 0 ? described : (columns.roles.get('option') ?? []);
  const values = new Set(product.flatMap(({ row }) => offsets.map((offset) => folded(row.cells[offset] ?? ''))));
  // In an option column such as size, a parent product's row may show a dash, or list all its variants' values.
  const isNoValue = (cell: string): boolean =>
    /^[-–]?$/.test(cell) || (/[,;|]/.test(cell) && cell.split(/[,;|]/).every((part) => values.has(part.trim())));
  const optionsOf = (row: Row): readonly string[] => {
    const cells = offsets.map((offset) => folded(row.cells[offset] ?? '')).filter((cell) => !isNoValue(cell));
    if (cells.length > 0 || nameOf(row) === shortest || nameOf(row) === '') return cells.slice(0, depthMax);
    return shortest !== '' && nameOf(row).startsWith(`${shortest} `) ? [nameOf(row)] : [];
  };
  const onlyAddsDetails = ({ row, ancestors }: ProductRow): boolean =>
    ancestors.some((head) => nameOf(head) !== '') &&
    !cellOf(row, columns, 'price') &&
    stockOf(row, columns) === undefined;
  const candidates = Map.groupBy(
    product.filter((each) => optionsOf(each.row).length > 0 || (nameOf(each.row) !== '' && !onlyAddsDetails(each))),
    ({ row }) => optionsOf(row).join('\n'),
  );
  return product.flatMap(({ row }) => {
    const options = optionsOf(row);
    for (let count = options.length - 1; count >= 0; count--) {
      const [parent, other] = candidates.get(options.slice(0, count).join('\n')) ?? [];
      if (parent !== undefined && other === undefined) return [[row, parent.row] as const];
    }
    return [];
  });
}

/** Returns the option columns that describe a variant, such as colour. Ids are excluded: parent rows have them too. */
export function describingOptions({ header, roles }: ToyColumns): readonly number[] {
  const offsets = [...(roles.get('variant-name') ?? []), ...(roles.get('option') ?? [])];
  return offsets.filter((offset) => !identifierHeader.test(header.words[offset] ?? ''));
}

/** Returns a row's stock for comparison with other rows, or undefined if it has no count. */
export function stockOf(row: Row, columns: ToyColumns): number | undefined {
  const counts = cellsOf(row, columns, 'quantity').filter((cell) => /\d/.test(cell));
  const count = (cell: string): number => Number(cell.replace(/[.,](?:0{1,2}|0{4,6})$/, '').replace(/[^\d-]/g, ''));
  return counts.length === 0 ? undefined : counts.reduce((sum, cell) => sum + count(cell), 0);
}

export function linesOf(rows: readonly Row[]): string {
  const shown = rows.slice(0, 8).map(({ line }) => line);
  return `${rows.length === 1 ? 'line' : 'lines'} ${shown.join(', ')}${rows.length > shown.length ? ', …' : ''}`;
}
