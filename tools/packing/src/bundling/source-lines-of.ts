import { decode } from '@jridgewell/sourcemap-codec';
import type { SourceLine } from '@toystore/service/launch';

/** Returns the positions in the bundled code at which source lines begin, from the `mappings` of its source map. */
export function sourceLinesOf(code: string, mappings: string): readonly SourceLine[] {
  const rows: SourceLine[] = [];
  let lineOffset = 0;
  for (const segments of decode(mappings)) {
    for (const [column, fileNumber, linesBefore] of segments) {
      if (fileNumber === undefined || linesBefore === undefined) continue;
      const last = rows.at(-1);
      if (last?.fileNumber !== fileNumber || last.line !== linesBefore + 1)
        rows.push({ offset: lineOffset + column, fileNumber, line: linesBefore + 1 });
    }
    lineOffset = code.indexOf('\n', lineOffset) + 1;
  }
  return rows;
}
