import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const workspace = join(import.meta.dirname, '../../../..');

export function readText(path: string): string {
  return readFileSync(join(workspace, path), 'utf8').replaceAll('\r\n', '\n');
}

/** Runs Node.js in the workspace, and returns the value that the program passes to {@link exitWith}. */
export async function jsonFromNode<T>(args: readonly string[]): Promise<T> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'reference-'));
  // Clear HOST and PORT, which would change the client's default URL. An empty value also overrides `.env.local`.
  const env = { ...process.env, HOST: '', PORT: '', RESULT_FILE: join(folder.path, 'result.json') };
  await promisify(execFile)(process.execPath, args, { cwd: workspace, env });
  return JSON.parse(readFileSync(env.RESULT_FILE, 'utf8')) as T;
}

/** Ends the process immediately. The value goes to a file, because the exit could truncate a write to a pipe. */
export function exitWith(value: unknown): never {
  writeFileSync(process.env['RESULT_FILE'] ?? '', JSON.stringify(value));
  process.exit(0);
}
