import type { RowRemark } from '@toystore/contracts';
import { identifierHeader, optionLikeHeader } from '../table/column-words.js';
import type { ProductRow } from '../table/product-rows.js';
import type { ToyColumns } from '../table/toy-columns.js';
import type { Choice } from '../toys-problem.js';
import type { ToyName } from './toy-name.js';

/** An export may have one row for each photo of a product. */
const photoHeader = /image|photo|picture|media|bild|foto/;

/** Rows that have the same name, or no name. */
interface Clash {
  readonly name: string | undefined;
  readonly hasParent: boolean;
  readonly cellsIn: (offset: number) => readonly string[];
}

/**
 * Suggests columns, such as the colour, to append to toy names so that duplicate or empty names become unique.
 *
 * @param known - For each row, the catalog's toy that it means. A column that would rename one is not suggested.
 */
export function distinguishingChoices(
  rows: readonly ProductRow[],
  names: readonly string[],
  columns: ToyColumns,
  skipped: readonly RowRemark[],
  known: readonly (ToyName | undefined)[],
): readonly Choice[] {
  const { header, roles, dismissed, assigned } = columns;
  const skippedNames = new Set(skipped.map(({ name }) => name));
  const clashes = [...Map.groupBy(rows.entries(), ([index]) => names[index])]
    .filter(([name, group]) => name === '' || group.length > 1)
    .map(([name, group]): Clash => ({
      name,
      hasParent: skippedNames.has(name ?? '') || group.some(([, { kind }]) => kind === 'variant'),
      cellsIn: (offset) => group.map(([, { row }]) => row.cells[offset] ?? ''),
    }));
  if (clashes.length === 0) return [];
  const used = new Set([...roles].flatMap(([role, offsets]) => (role === 'product' ? [] : offsets)));
  const renames = (offset: number): boolean =>
    known.some((name, index) => {
      const cell = rows[index]?.row.cells[offset];
      return name !== undefined && cell && !name.title.mentions(cell);
    });
  const photos = header.matching(photoHeader);
  const free = [...header.cells.keys()].filter(
    (offset) => !used.has(offset) && !dismissed.has(offset) && !photos.includes(offset) && !renames(offset),
  );
  const identifiers = [...(roles.get('product') ?? []), ...header.matching(identifierHeader)];
  const differs = (offset: number): boolean =>
    clashes.some(({ name, cellsIn }) =>
      cellsIn(offset).some((cell, _, [first]) => cell !== (name === '' ? '' : first)),
    );
  const options = [...header.matching(optionLikeHeader), ...header.matching(/^(?:option|variant) values?$/)]
    .filter((offset) => free.includes(offset) && !identifiers.includes(offset))
    .slice(0, 4)
    .filter(differs);
  const offsets =
    options.length > 0
      ? options
      : bestSeparator(
          clashes,
          identifiers.filter((offset) => free.includes(offset)),
        );
  if (offsets.length === 0) return [];
  // A column in --column loses its detected role, and a handle must keep linking the rows of a product.
  const handles = assigned.has('product') ? [] : offsets.filter((offset) => roles.get('product')?.includes(offset));
  const revealsVariants = options.some((offset) =>
    clashes.some(
      ({ name, hasParent, cellsIn }) =>
        name === '' || hasParent || cellsIn(offset).some((cell) => /^[-–]?$|[,;|]/.test(cell)),
    ),
  );
  return [
    {
      options: [
        ...offsets.map((offset) => header.option('column', offset, { role: 'option' })),
        ...handles.map((offset) => header.option('column', offset, { role: 'product' })),
      ].join(' '),
      effect: `append ${offsets.map((offset) => header.quoted(offset)).join(' and ')} to each name`,
      ...(revealsVariants && { revealsVariants }),
    },
  ];
}

/** Returns the identifier column that tells the most products with one title apart. */
function bestSeparator(clashes: readonly Clash[], identifiers: readonly number[]): readonly number[] {
  const countFor = (offset: number): number => {
    // With an option, a row without a name would become a variant of the row above it.
    if (clashes.some(({ name, cellsIn }) => name === '' && cellsIn(offset).some((cell) => cell !== ''))) return 0;
    return clashes.reduce(
      (sum, { cellsIn }) => sum + (cellsIn(offset).every(Boolean) ? new Set(cellsIn(offset)).size - 1 : 0),
      0,
    );
  };
  return identifiers
    .map((offset) => ({ offset, count: countFor(offset) }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .slice(0, 1)
    .map(({ offset }) => offset);
}
