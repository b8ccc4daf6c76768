import type { StoredRow } from './job-record.js';

type FailureDetails = Pick<StoredRow, 'stack' | 'earlierErrors'>;

/** With their field names, the details of a run have at most 1 KiB as JSON. */
const detailBytesMax = 996;
const earlierErrorsMax = 3;
const messageBytesMax = 150;
const framesMax = 50;
const frameStart = /\n(?= {4}at )/;
const libraryFrame = /[\\/]node_modules[\\/]|[( ]node:/;

/**
 * Returns the details of a run's failures, as of its current attempt.
 *
 * @param previous - The run's row before that attempt.
 * @param end - How the attempt ended, if it has.
 */
export function failureDetails(
  previous: StoredRow | undefined,
  end?: Pick<StoredRow, 'outcome' | 'stack'>,
): FailureDetails {
  const { earlierErrors: older = [], error } = previous ?? {};
  const earlierErrors =
    error === undefined ? older : [...older, shorten(error, messageBytesMax)].slice(-earlierErrorsMax);
  // A failure without a stack, such as a timeout, must not appear with that of an earlier one.
  const stack = end?.outcome === 'failed' ? end.stack : (end?.stack ?? previous?.stack);
  return {
    ...(stack !== undefined && { stack: shortenStack(stack, detailBytesMax - jsonBytesOf(earlierErrors)) }),
    ...(earlierErrors.length > 0 && { earlierErrors }),
  };
}

/** Shortens the message, and then omits the outermost frames, beginning with those of libraries. */
export function shortenStack(stack: string, bytesMax = detailBytesMax): string {
  if (stack.length <= bytesMax && jsonBytesOf(stack) <= bytesMax) return stack;
  const [message = '', ...frames] = stack.split(frameStart, framesMax);
  if (frames.length === 0) return shorten(stack, bytesMax);
  const lines = [shorten(message, messageBytesMax), ...frames.map((frame) => shorten(frame, bytesMax))];
  while (lines.length > 2 && jsonBytesOf(lines.join('\n')) > bytesMax) {
    const library = lines.findLastIndex((line) => libraryFrame.test(line));
    lines.splice(library > 1 ? library : -1, 1);
  }
  return shorten(lines.join('\n'), bytesMax);
}

/** Returns the size of the rows' failure details as JSON, which `bytesOf` omits. */
export function detailBytesOf(rows: readonly StoredRow[]): number {
  let bytes = 0;
  for (const row of rows) {
    const { stack, earlierErrors } = row.ownership?.previous ?? row;
    if ((stack ?? earlierErrors) !== undefined) bytes += jsonBytesOf({ stack, earlierErrors });
  }
  return bytes;
}

/**
 * Removes at least `bytes` of details from the histories, but no row, and returns how many bytes it has removed. The last
 * failure of each history keeps its details longest.
 */
export function dropDetails(histories: readonly StoredRow[][], bytes: number): number {
  const candidates = histories.flatMap((history) =>
    history
      .flatMap((row, offset) => ((row.stack ?? row.earlierErrors) === undefined ? [] : { history, row, offset }))
      .map((each, offset, all) => ({ ...each, newerCount: all.length - offset })),
  );
  candidates.sort(
    (one, other) => other.newerCount - one.newerCount || (one.row.endedAt ?? 0) - (other.row.endedAt ?? 0),
  );
  let dropped = 0;
  for (const { history, row, offset } of candidates) {
    if (dropped >= bytes) break;
    history[offset] = { ...row, stack: undefined, earlierErrors: undefined };
    dropped += detailBytesOf([row]);
  }
  return dropped;
}

function shorten(text: string, bytesMax: number): string {
  let short = text.slice(0, bytesMax);
  if (jsonBytesOf(short) <= bytesMax) return text;
  // A UTF-16 code unit takes at most six bytes in JSON.
  for (let excess; (excess = jsonBytesOf(`${short}…`) - bytesMax) > 0;) short = short.slice(0, -Math.ceil(excess / 6));
  return `${short.replace(/[\ud800-\udbff]$/, '')}…`;
}

function jsonBytesOf(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
