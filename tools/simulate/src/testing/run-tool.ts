import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

export interface Finished {
  readonly exitCode: number | null;
  readonly output: string;
  readonly complaints: string;
  /** Output and complaints. */
  readonly text: string;
}

/** Runs the built tool as a process of its own: inside a test environment the same takes twice the time. */
export function runTool(args: readonly string[], planted: Record<string, string> = {}): Promise<Finished> {
  const env = { ...process.env, ...planted };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [main, ...args], { env }, (_error, output, complaints) => {
      resolve({ exitCode: child.exitCode, output, complaints, text: output + complaints });
    });
  });
}
