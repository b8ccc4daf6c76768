import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { RuleSource } from './lessons.js';

const limits = { timeout: 600_000, maxBuffer: 128 * 1024 * 1024 };

/**
 * Runs `simulate rules` in a child process, for a lab that cannot import the simulator.
 *
 * @param main the simulator's entry point, which exists only in a clone of the repository
 */
export function simulatorRules(main: URL): RuleSource {
  const run = async <T>(...names: readonly string[]): Promise<T> => {
    if (!existsSync(main))
      throw new Error(
        'This installation has no simulator. In a clone of the repository, run: npm run simulate -- rules --watch',
      );
    const running = promisify(execFile)(
      process.execPath,
      [fileURLToPath(main), 'rules', '--json', '--', ...names],
      limits,
    );
    const end = (): void => void running.child.kill();
    process.once('exit', end);
    try {
      return JSON.parse((await running).stdout) as T;
    } catch (cause) {
      throw new Error((cause as { stderr?: string }).stderr?.trim() || `The search failed: ${String(cause)}`, {
        cause,
      });
    } finally {
      process.off('exit', end);
    }
  };
  return { list: () => run(), lesson: (name) => run(name) };
}
