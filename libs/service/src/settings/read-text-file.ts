import { readFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/**
 * Reads a settings or password file. The file is decoded as UTF-8, unless it has a UTF-16 byte-order mark, as files
 * written with `>` in Windows PowerShell 5.1 do. The mark is not part of the result.
 */
export function readTextFile(path: string): string {
  return legacyHookDecode(readFileSync(path));
}
