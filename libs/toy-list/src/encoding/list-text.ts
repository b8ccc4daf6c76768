import { getBOMEncoding, normalizeEncoding, TextDecoder } from '@exodus/bytes/encoding.js';
import { quoted, ToyListError } from '../toys-problem.js';

/** Other file formats that spreadsheet programs save, identified by their first bytes. */
const otherFiles: readonly (readonly [name: string, begin: readonly number[]])[] = [
  ['a spreadsheet (.xlsx, .ods or .numbers)', [0x50, 0x4b, 0x03, 0x04]],
  ['an old spreadsheet (.xls)', [0xd0, 0xcf, 0x11, 0xe0]],
  ['a PDF document', [0x25, 0x50, 0x44, 0x46]],
];

const remedies = 'saved as "CSV UTF-8", or read with --encoding and the name of its encoding';
const commonEncodings =
  'Common encodings are windows-1252 (Western Europe and the Americas), windows-1250 (Central Europe), windows-1251 (Cyrillic), shift_jis (Japan) and utf-16le.';

/**
 * Decodes a toy list by its byte-order mark, or else in the given encoding.
 *
 * @param label a label of the Encoding Standard, such as `windows-1252`
 * @throws ToyListError
 */
export function decodeList(bytes: Uint8Array, label = 'utf-8'): string {
  for (const [name, begin] of otherFiles) {
    if (begin.every((byte, offset) => bytes[offset] === byte))
      throw new ToyListError({ where: `the file is ${name}`, wanted: 'a CSV file: save the sheet as "CSV UTF-8"' });
  }
  const marked = getBOMEncoding(bytes);
  const encoding = marked ?? normalizeEncoding(label);
  // The standard maps the labels of the encodings that it does not support to "replacement".
  if (encoding === null || encoding === 'replacement')
    throw new ToyListError({
      where: `the encoding ${quoted(label)}`,
      wanted: 'one that is known',
      advice: commonEncodings,
    });
  const text = decoded(bytes, encoding);
  // No list starts with a null character, but UTF-16 without a mark does if it is read in another encoding.
  if (text !== undefined && !text.slice(0, 2).includes('\0')) return text;
  const where = `line ${text === undefined ? firstInvalidLine(bytes, encoding) : 1} of the list is not valid ${encoding}`;
  if (marked === null) throw new ToyListError({ where, wanted: remedies, advice: commonEncodings });
  throw new ToyListError({
    where,
    wanted: 'corrected, and the list saved as "CSV UTF-8"',
    advice: 'The list has a byte-order mark, which takes precedence over --encoding.',
  });
}

/** Returns undefined if the bytes are invalid. With `stream`, they may end in the middle of a character. */
function decoded(bytes: Uint8Array, encoding: string, { stream = false } = {}): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream });
  } catch (error) {
    if ((error as Error).name === 'TypeError') return undefined;
    throw error;
  }
}

/**
 * A decoder does not report where it failed, so this bisects for the longest valid prefix. The first U+FFFD of a lossy
 * decoding would not do, because a valid line may contain that character.
 */
function firstInvalidLine(bytes: Uint8Array, encoding: string): number {
  let valid = { length: 0, text: '' };
  for (let invalidLength = bytes.length + 1; invalidLength - valid.length > 1;) {
    const length = Math.floor((valid.length + invalidLength) / 2);
    const text = decoded(bytes.subarray(0, length), encoding, { stream: true });
    if (text === undefined) invalidLength = length;
    else valid = { length, text };
  }
  return valid.text.split(/\r\n?|\n/).length;
}
