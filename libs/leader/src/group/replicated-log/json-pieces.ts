/** How many values are serialized per chunk of JSON text. This many take well under a millisecond. */
const valuesPerPiece = 2000;
/** When the cost of serializing a chunk is estimated, this many characters of a string count as one extra value. */
const charactersPerValue = 64;
/** Values nested this deep are not split further but passed to `JSON.stringify`, which throws if they are circular. */
const levelsMax = 16;

/**
 * Yields the text of `JSON.stringify(value)` in pieces that are each quick to produce. A long string is not split. The
 * value must not change until the last piece has been yielded.
 *
 * @throws TypeError in the same cases as `JSON.stringify`.
 */
export function* jsonPieces(value: unknown, level = 0): Generator<string> {
  if (level === levelsMax || typeof value === 'string' || sizeOf(value) <= valuesPerPiece) {
    yield JSON.stringify(value);
    return;
  }
  const isList = Array.isArray(value);
  const within = value as Readonly<Record<string | number, unknown>>;
  let separator = isList ? '[' : '{';
  let run: [string | number, unknown][] = [];
  let runSize = 0;
  const writeRun = (): string => {
    const text = JSON.stringify(isList ? run.map(([, item]) => item) : Object.fromEntries(run)).slice(1, -1);
    run = [];
    runSize = 0;
    // The pending items produce no text if there are none, or if JSON omits them all (undefined properties).
    if (text === '') return '';
    const before = separator;
    separator = ',';
    return before + text;
  };

  for (const key of isList ? value.keys() : Object.keys(within)) {
    const item = within[key];
    const size = sizeOf(item);
    if (runSize + size > valuesPerPiece) yield writeRun();
    if (size <= valuesPerPiece) {
      run.push([key, item]);
      runSize += size;
    } else {
      yield isList ? separator : `${separator}${JSON.stringify(key)}:`;
      separator = ',';
      yield* jsonPieces(item, level + 1);
    }
  }
  yield writeRun();
  if (separator !== ',') yield separator;
  yield isList ? ']' : '}';
}

/** Counts the values in `value` recursively. Counting stops soon after the count exceeds `enough`. */
function sizeOf(value: unknown, enough = valuesPerPiece): number {
  if (typeof value === 'string') return 1 + value.length / charactersPerValue;
  if (typeof value !== 'object' || value === null || isWrittenAsAnother(value)) return 1;
  let size = 1;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length && size <= enough; at++) size += sizeOf(value[at], enough - size);
    return size;
  }
  // `for…in` avoids allocating an array of keys or values for each of millions of small objects.
  for (const key in value) {
    size += sizeOf((value as Readonly<Record<string, unknown>>)[key], enough - size);
    if (size > enough) break;
  }
  return size;
}

function isWrittenAsAnother(value: object): boolean {
  return value instanceof String || typeof (value as { readonly toJSON?: unknown }).toJSON === 'function';
}
