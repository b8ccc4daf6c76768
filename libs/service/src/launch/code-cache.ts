import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Script } from 'node:vm';

/**
 * The first line of a code cache's file. V8 compares only its own version and flags, which different releases of
 * Node.js can share although they patch and configure V8 differently.
 */
const headerOf = (nodeVersion: string): Buffer => Buffer.from(`Node.js ${nodeVersion}\n`);

/** Stores the code that V8 has compiled for `script` so far. */
export function writeCodeCache(file: string, script: Script): void {
  writeFileSync(file, Buffer.concat([headerOf(process.version), script.createCachedData()]));
}

/** Returns the `cachedData` for a script, or undefined if the file is missing or another version of Node.js wrote it. */
export function readCodeCache(file: string, nodeVersion: string = process.version): Buffer | undefined {
  if (!existsSync(file)) return undefined;
  const content = readFileSync(file);
  const header = headerOf(nodeVersion);
  return content.subarray(0, header.length).equals(header) ? content.subarray(header.length) : undefined;
}
