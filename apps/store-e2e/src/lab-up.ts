import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findFreeBasePort } from '@toystore/lab';
import { until } from './store-under-test.js';

export const labMain = fileURLToPath(new URL('../../../tools/lab/dist/main.js', import.meta.url));

/** A store that runs under a separate `lab up` process, as it does with `npm start`. */
export interface RunningLab {
  readonly url: string;
  readonly pid: number;
  /** What `lab up` printed while it started the store. */
  readonly output: string;
  readonly pids: readonly number[];
  /** Sends the signal to the `lab up` process, and resolves to its exit code. */
  end(signal: NodeJS.Signals): Promise<number | null>;
}

/** `main` selects the lab of another checkout, which starts that checkout's services. */
export async function startLab(
  dataDir: string,
  options: readonly string[] = [],
  { main = labMain, env }: { readonly main?: string; readonly env?: Readonly<Record<string, string>> } = {},
): Promise<RunningLab> {
  const count = (flag: string): number => (options.includes(flag) ? Number(options[options.indexOf(flag) + 1]) : 1);
  const port = await findFreeBasePort({
    frontends: count('--frontends'),
    catalogs: count('--catalogs'),
    faults: options.includes('--faults'),
  });
  const url = `http://127.0.0.1:${port}`;
  const up = spawn(process.execPath, [main, 'up', '--data-dir', dataDir, '--port', String(port), ...options], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
  });
  // stderr is piped instead of inherited, because `lab up` must not have a terminal, even when the tests run in one.
  up.stderr.pipe(process.stderr);
  const exited = once(up, 'exit') as Promise<[number | null]>;
  let output = '';
  up.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await until('the address is printed', () => Promise.resolve(output.includes(url)), 120_000);
  const { stdout } = await promisify(execFile)(process.execPath, [main, 'status', '--data-dir', dataDir, '--json']);
  const { services } = JSON.parse(stdout) as { services: { pid: number }[] };
  return {
    url,
    pid: up.pid as number,
    output,
    pids: services.map(({ pid }) => pid),
    async end(signal) {
      up.kill(signal);
      return (await exited)[0];
    },
  };
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}
