import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { promisify } from 'node:util';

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

export class RunningProgram {
  private output = '';
  private readonly child: ChildProcess;
  private readonly ended: Promise<number | NodeJS.Signals | null>;

  constructor(
    folder: string,
    command: string,
    args: readonly string[],
    settings: Readonly<Record<string, string>> = {},
  ) {
    this.child = spawn(command, args, { cwd: folder, env: { ...env, ...settings }, detached: true });
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.on('data', (text: Buffer) => (this.output += text.toString()));
    this.ended = new Promise((resolve) => {
      this.child.once('exit', (code, signal) => resolve(code ?? signal));
      // A program that could not be started never exits.
      this.child.once('error', (error) => {
        this.output += String(error);
        resolve(null);
      });
    });
  }

  /** Resolves to the whole output once it contains `text`. Rejects if the program exits first. */
  async printed(text: string): Promise<string> {
    const gone = this.ended.then(() => 'ended');
    while (!this.output.includes(text)) {
      const more = new Promise((resolve) => this.child.stdout?.once('data', resolve));
      if ((await Promise.race([more, gone])) === 'ended' && !this.output.includes(text))
        throw new Error(`The program ended before it printed "${text}". It printed:\n${this.output}`);
    }
    return this.output;
  }

  /** Signals the process group, because npx does not forward signals. Resolves to the exit code or signal. */
  async end(signal: NodeJS.Signals): Promise<number | NodeJS.Signals | null> {
    if (this.child.pid !== undefined && (this.child.exitCode ?? this.child.signalCode) === null)
      process.kill(-this.child.pid, signal);
    return this.ended;
  }
}
