import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { RunningProgram } from '../running-program.js';
import type { User } from './installed-programs.js';

/** A dedicated server for a test. It listens on a free port of 127.0.0.1 and stores its data in a new directory. */
export interface TestServer {
  readonly url: string;
  readonly folder: string;
  /** Kills the server without giving it a chance to clean up. */
  crash(): Promise<void>;
  /**
   * Kills the server and starts it on the same port and directory. `args` are added to the arguments of the first
   * start.
   */
  restart(args?: readonly string[]): Promise<void>;
  dispose(): Promise<void>;
}

interface ServerProgram {
  readonly command: string;
  readonly args: readonly string[];
  readonly folder: string;
  readonly user?: User | undefined;
  readonly env?: NodeJS.ProcessEnv;
  readonly url: string;
}

const workersEndMsMax = 5000;

/** Starts a server, and resolves when its output matches `ready`. */
export async function serve(
  { command, args, folder, user, env, url }: ServerProgram,
  ready: RegExp,
): Promise<TestServer> {
  let running: RunningProgram;
  const launch = async (added: readonly string[]): Promise<void> => {
    running = new RunningProgram(command, [...args, ...added], { ...user, env, cwd: folder });
    await running.printed(ready);
  };
  const crash = async (): Promise<void> => {
    await running.end('SIGKILL');
    // PostgreSQL's workers have their own process groups and exit by themselves. Until then, they hold on to the port
    // and the memory.
    await Promise.race([running.closed, sleep(workersEndMsMax, undefined, { ref: false })]);
  };
  await launch([]);
  return {
    url,
    folder,
    crash,
    async restart(added = []) {
      await crash();
      await launch(added);
    },
    async dispose() {
      await crash();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
