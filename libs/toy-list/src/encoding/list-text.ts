import { isUtf8 } from 'node:buffer';
import { encodingChoices, readCodePage } from './code-page.js';
import { ToyListError } from '../toys-problem.js';

/** Other file formats that spreadsheet programs save, identified by their first bytes. */
const otherFiles: readonly (readonly [name: string, begin: readonly number[]])[] = [
  ['a spreadsheet (.xlsx, .ods or .numbers)', [0x50, 0x4b, 0x03, 0x04]],
  ['an old spreadsheet (.xls)', [0xd0, 0xcf, 0x11, 0xe0]],
  ['a PDF document', [0x25, 0x50, 0x44, 0x46]],
];

/** The number of bytes that are sampled to detect UTF-16 without a byte-order mark. */
const sampleBytes = 1024;

/**
 * Decodes a toy list and normalizes its line endings to `\n`. The list may be in UTF-8 or UTF-16, with or without a
 * byte-order mark, or in a Windows or Macintosh code page.
 *
 * @param encoding a label of the Encoding standard, such as `windows-1252`; if omitted, the encoding is detected
 * @throws ToyListError
 */
export function decodeList(bytes: Uint8Array, encoding?: string): string {
  for (const [name, begin] of otherFiles) {
    if (begin.every((byte, offset) => bytes[offset] === byte))
      throw new ToyListError({ where: `the file is ${name}`, wanted: 'a CSV file: save the sheet as "CSV UTF-8"' });
  }
  const text = encoding === undefined ? detect(bytes) : decodeAs(bytes, encoding);
  return text.replace(/\r\n?/g, '\n');
}

function detect(bytes: Uint8Array): string {
  const utf16 = utf16Of(bytes);
  if (utf16 !== undefined) return new TextDecoder(utf16).decode(bytes);
  return isUtf8(bytes) ? new TextDecoder().decode(bytes) : readCodePage(bytes);
}

function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  const zeros = [0, 0];
  bytes.subarray(0, sampleBytes).forEach((byte, offset) => {
    if (byte === 0) zeros[offset % 2] = (zeros[offset % 2] ?? 0) + 1;
  });
  const [even = 0, odd = 0] = zeros;
  // The column names are ASCII, so half of their bytes are zero in UTF-16, and almost none in other encodings.
  if (Math.max(even, odd) < Math.min(sampleBytes, bytes.length) / 4) return undefined;
  return odd > even ? 'utf-16le' : 'utf-16be';
}

function decodeAs(bytes: Uint8Array, encoding: string): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const unicode = utf16Of(bytes) ?? (isUtf8(bytes) ? 'utf-8' : undefined);
    const choices = (
      unicode === undefined
        ? encodingChoices(bytes)
        : [{ options: `--encoding ${unicode}`, effect: 'use the detected encoding' }]
    ).filter(({ options }) => options !== `--encoding ${encoding}`);
    if (code === 'ERR_ENCODING_NOT_SUPPORTED')
      throw new ToyListError({
        where: `the encoding ${encoding}`,
        wanted: 'one that is known, such as windows-1252, windows-1250 or macintosh',
        choices,
      });
    if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA')
      throw new ToyListError({ where: 'the file', wanted: `in the encoding ${encoding}, as you said`, choices });
    throw error;
  }
}
