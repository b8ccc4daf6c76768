import { spawn } from 'node:child_process';
import { once } from 'node:events';

interface StartCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

/** Runs a command that starts a store, calls `use` once the command reports that the store is ready, and stops it. */
export async function whileOpen<T>({ command, args, cwd }: StartCommand, use: (pid: number) => Promise<T>): Promise<T> {
  const child = spawn(command, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  const stop = (): void => void child.kill();
  process.once('exit', stop);
  try {
    let output = '';
    await new Promise<void>((resolve, reject) => {
      child.stdout.on('data', (text) => (output += String(text)).includes(' is open') && resolve());
      ended.then(
        () => reject(new Error(`"${command} ${args.join(' ')}" ended before the store was open:\n${output}`)),
        reject,
      );
    });
    return await use(child.pid as number);
  } finally {
    process.off('exit', stop);
    stop();
    await ended;
  }
}
