import { type RowRemark, type ToyListReading, toyListRowsReportedMax } from '@toystore/contracts';
import { roleName } from '../table/list-options.js';
import type { Role, ToyColumns } from '../table/toy-columns.js';

/** Maps internal column roles to the more general names that the import report shows for them. */
const reportedAs: Partial<Record<Role, string>> = {
  choice: 'option',
  'variant-name': 'option',
  kind: 'row-type',
  tracking: 'stock-tracking',
};

interface Findings {
  readonly skipped: readonly RowRemark[];
  readonly adjusted?: readonly RowRemark[];
}

/** Reports how a list was read. Every column with a header appears as either used or ignored. */
export function listReading(columns: ToyColumns, { skipped, adjusted = [] }: Findings): ToyListReading {
  const { header, roles, only, skip } = columns;
  const usesOf = (offset: number): readonly string[] => [
    ...[...roles].flatMap(([role, offsets]) => (offsets.includes(offset) ? [reportedAs[role] ?? roleName(role)] : [])),
    ...(only.has(offset) || skip.has(offset) ? ['filter'] : []),
  ];
  const all = header.cells.map((cell, offset) => ({ cell, offset, uses: usesOf(offset) }));
  const column = (offset: number): { number: number; name: string } => ({
    number: offset + 1,
    name: header.label(offset),
  });
  return {
    columnsUsed: all.flatMap(({ offset, uses }) =>
      uses.length > 0 ? [{ ...column(offset), as: uses.join(', ') }] : [],
    ),
    columnsIgnored: all.flatMap(({ cell, offset, uses }) =>
      uses.length === 0 && (cell !== '' || !columns.empty.has(offset)) ? [column(offset)] : [],
    ),
    skipped: skipped.toSorted((a, b) => a.line - b.line).slice(0, toyListRowsReportedMax),
    skippedCount: skipped.length,
    adjusted: adjusted.slice(0, toyListRowsReportedMax),
    adjustedCount: adjusted.length,
  };
}
