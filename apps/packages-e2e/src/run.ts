import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { RunningProgram } from '@toystore/harness';

/** The environment of a user's terminal: without the variables that npm, Nx and Jest set for this test. */
const env: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^(npm_(?!config_)|NODE_OPTIONS$|INIT_CWD$|JEST_|NX_|FORCE_COLOR$)/i.test(name),
  ),
);

/** Runs a command to completion and resolves to its stdout. If it fails, the error includes stdout and stderr. */
export async function run(folder: string, command: string, ...args: readonly string[]): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(command, args, { cwd: folder, env, maxBuffer: 64 * 1024 * 1024 });
    return stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    throw new Error(`${[command, ...args].join(' ')} failed in ${folder}:\n${stdout}\n${stderr}`, { cause: error });
  }
}

/** Starts a program as from a user's terminal, in its own process group, because npx does not forward signals. */
export function startProgram(
  folder: string,
  command: string,
  args: readonly string[],
  settings: Readonly<Record<string, string>> = {},
): RunningProgram {
  return new RunningProgram(command, args, { cwd: folder, env: { ...env, ...settings } });
}
