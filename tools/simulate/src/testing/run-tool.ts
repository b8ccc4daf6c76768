import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

export interface Finished {
  readonly exitCode: number | null;
  readonly output: string;
  readonly errorOutput: string;
  /** Standard output followed by standard error. */
  readonly text: string;
}

/** Runs the built simulator in a child process, because simulations take twice as long inside Jest. */
export function runTool(args: readonly string[], planted: Record<string, string> = {}): Promise<Finished> {
  const env = { ...process.env, ...planted };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [main, ...args], { env }, (_error, output, errorOutput) => {
      resolve({ exitCode: child.exitCode, output, errorOutput, text: output + errorOutput });
    });
  });
}
