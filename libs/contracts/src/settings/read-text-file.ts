import { readFileSync } from 'node:fs';

/**
 * Reads a settings or password file. The file is decoded as UTF-8, unless it has a UTF-16 byte-order mark, as files
 * written with `>` in Windows PowerShell 5.1 do. The mark is not part of the result.
 */
export function readTextFile(path: string): string {
  const bytes = readFileSync(path);
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** The encoding that the byte-order mark names, or UTF-8 without one. */
function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
