import { types } from 'node:util';
import { shortenStack } from '../core/failure-details.js';
import { fieldOf } from './error-text.js';

const causesMax = 4;
const frameStart = '    at ';
/** A line of a message can start like a frame, but a frame also ends with a source position or its substitute. */
const frameEnd = /(?:(?<![ T]\d\d?):\d+:\d+|:0x[\da-f]+|[ (](?:<anonymous>|native)|\(index \d+)\)?$/;
const causeStart = /^(?:caused by|from previous event)/i;
const schedulerFrame = /@quorumkit[\\/]leader[\\/]|node:|<anonymous>\)/;

/**
 * Returns a stack for the job's history: the error's current name and message, and its frames down to the job's method.
 * The other text of `stack` is omitted, because it can keep a secret that the application removed from `message`.
 */
export function storedStack(thrown: unknown): string | undefined {
  if (stackOf(thrown) === undefined) return undefined;
  const frames = framesOf(thrown);
  while (frames.length > 1 && schedulerFrame.test(frames.at(-1) ?? '')) frames.pop();
  return shortenStack([headerOf(thrown), ...frames].join('\n'));
}

/**
 * Returns the current name, message and frames of the error and of its causes. Their other text and properties are
 * omitted, because they can hold credentials.
 */
export function loggedStack(thrown: unknown): string | undefined {
  const causes = causesOf(thrown).flatMap((cause) => [`Caused by: ${headerOf(cause)}`, ...framesOf(cause)]);
  if (stackOf(thrown) === undefined && causes.length === 0) return undefined;
  return [headerOf(thrown), ...framesOf(thrown), ...causes].join('\n');
}

function causesOf(thrown: unknown): readonly unknown[] {
  const chain = [thrown];
  while (chain.length <= causesMax) {
    const cause = fieldOf(chain.at(-1), 'cause');
    if (!isError(cause) || chain.includes(cause)) break;
    chain.push(cause);
  }
  return chain.slice(1);
}

/** An error from another realm, as under Jest, is not an instance of `Error`, and a `DOMException` is not native. */
function isError(value: unknown): boolean {
  return types.isNativeError(value) || value instanceof Error || value instanceof DOMException;
}

function headerOf(error: unknown): string {
  return [textOf(error, 'name') ?? 'Error', textOf(error, 'message') ?? ''].filter((part) => part !== '').join(': ');
}

/**
 * Returns the error's own frames. A stack starts with the message as it once was, and may end with appended text. Both
 * can quote other stacks.
 */
function framesOf(error: unknown): string[] {
  const lines = stackOf(error)?.split('\n') ?? [];
  const header = headerOf(error).split('\n');
  // Replacing a secret changes the text of the lines, but neither their number nor which of them start like a frame.
  const isHeaderInPlace =
    isFrame(lines[header.length]) && header.every((line, offset) => startsFrame(line) === startsFrame(lines[offset]));
  // Otherwise the end of the old message is unknown, and only the last block of frames is certain to reach beyond it.
  // After a cause, that block is the error's if the message quoted the cause, but not if the cause was appended.
  if (!isHeaderInPlace && lines.slice(lines.findIndex(isFrame)).some((line) => causeStart.test(line))) return [];
  let start = isHeaderInPlace ? header.length : lines.findLastIndex(isFrame);
  if (!isHeaderInPlace) while (startsFrame(lines[start - 1])) start--;
  let end = start;
  while (startsFrame(lines[end])) end++;
  return lines.slice(start, end).filter(isFrame);
}

function startsFrame(line = ''): boolean {
  return line.startsWith(frameStart);
}

function isFrame(line = ''): boolean {
  return startsFrame(line) && frameEnd.test(line);
}

function stackOf(error: unknown): string | undefined {
  return textOf(error, 'stack');
}

function textOf(error: unknown, field: 'name' | 'message' | 'stack'): string | undefined {
  const value = fieldOf(error, field);
  return typeof value === 'string' ? value : undefined;
}
