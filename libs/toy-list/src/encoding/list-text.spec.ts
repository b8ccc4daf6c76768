import { describe, expect, it } from '@jest/globals';
import { decodeList } from './list-text.js';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');
const text = 'name\r\nNõia 10€ こま \ufffd\r\n';

describe('decodeList', () => {
  it.each([
    ['UTF-8', Buffer.from(`\ufeff${text}`)],
    ['little-endian UTF-16', utf16le(`\ufeff${text}`)],
    ['big-endian UTF-16', utf16le(`\ufeff${text}`).swap16()],
  ])('follows the byte-order mark of %s, whichever encoding is given', (_, bytes) => {
    for (const encoding of [undefined, 'utf-8', 'utf-16', 'windows-1252'])
      expect(decodeList(bytes, encoding)).toBe(text);
  });

  it('reads a list without a mark as UTF-8', () => {
    expect(decodeList(Buffer.from(text))).toBe(text);
  });

  it.each([
    ['windows-1252', 'N\xf5ia \x80 d\x9eungel', 'Nõia € džungel'],
    ['Latin1', '\x80\x99', '€™'],
    ['windows-1250', 'N\xf5ia mi\x9c', 'Nőia miś'],
    ['cp1251', '\xec\xff\xf7', 'мяч'],
    ['macintosh', 'Teddyb\x8ar', 'Teddybär'],
    ['shift_jis', '\x82\xb1\x82\xdc', 'こま'],
    ['euc-kr', '\x8c\x63', '똠'],
    ['utf-16le', 'n\0a\0', 'na'],
    ['utf-16be', '\0n\0a', 'na'],
  ])('reads a list in %s only if that encoding is given', (encoding, bytes, expected) => {
    expect(decodeList(bytesOf(bytes), encoding)).toBe(expected);
    expect(() => decodeList(bytesOf(bytes))).toThrow(/^line 1 .* not valid utf-8: .*"CSV UTF-8".*--encoding/);
  });

  it.each([
    ['at its end', undefined, 'a\nb\nc\xe4\nd\xe4\n'],
    ['at its start', undefined, 'a\r\nb\r\n\xffc\r\n'],
    ['with old Macintosh line ends', undefined, 'a\rb\rc\x8a\r'],
    ['at the end of the file', undefined, 'a\nb\nc\xe2\x82'],
    ['after a valid U+FFFD', undefined, 'a\n\xef\xbf\xbd\nc\xe4\n'],
    ['in a given code page', 'windows-1253', 'a\n\xe1\n\xd2\n'],
    ['in a given multi-byte encoding', 'shift_jis', 'a\n\x82\xb1\n\x82\n'],
  ])('names the first line with an invalid byte %s, and both remedies', (_, encoding, bytes) => {
    expect(() => decodeList(bytesOf(bytes), encoding)).toThrow(/^line 3 .*"CSV UTF-8".*--encoding/);
  });

  it.each([
    ['utf-8', bytesOf('\xef\xbb\xbfa\nb\xe4\n')],
    ['utf-16le', utf16le('\ufeffa\n\ud800b\n')],
  ])('does not offer --encoding for a damaged list that is marked as %s', (marked, bytes) => {
    expect(() => decodeList(bytes, 'windows-1252')).toThrow(
      new RegExp(`^line 2 of the list is not valid ${marked}: it must be corrected, .* "CSV UTF-8"$`),
    );
  });

  it.each(['klingon', 'iso-2022-kr', ''])('rejects the encoding "%s"', (encoding) => {
    expect(() => decodeList(bytesOf('a'), encoding)).toThrow(
      `the encoding "${encoding}": it must be one that is known`,
    );
  });

  it.each([undefined, 'windows-1252'])('names the format of a spreadsheet file with the encoding %s', (encoding) => {
    expect(() => decodeList(bytesOf('PK\x03\x04\xff'), encoding)).toThrow(
      'the file is a spreadsheet (.xlsx, .ods or .numbers): it must be a CSV file: save the sheet as "CSV UTF-8"',
    );
  });
});
