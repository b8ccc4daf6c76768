import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

export interface ServerProcess {
  readonly url: string;
  readonly pid: number;
  stop(): Promise<void>;
}

/** Starts one of this tool's servers as a separate process, so that its CPU time can be measured. */
export function startBenchServer(script: string, env: Record<string, string>): Promise<ServerProcess> {
  // The compiled script is used even when a test runs this module from its source.
  return startServer(fileURLToPath(new URL(`../../dist/${script}`, import.meta.url)), env);
}

/** Starts a server script. The script must print its port, and must exit when its IPC channel closes. */
export async function startServer(entry: string, env: Record<string, string>): Promise<ServerProcess> {
  const child: ChildProcess = spawn(process.execPath, [entry], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  const exited = once(child, 'exit');
  const port = await new Promise<number>((resolve, reject) => {
    child.stdout?.once('data', (firstLine: Buffer) => resolve(Number(firstLine.toString().trim())));
    exited.then(([code]) => reject(new Error(`${entry} exited with ${String(code)} before it listened.`)), reject);
  });
  return {
    url: `http://127.0.0.1:${port}`,
    pid: child.pid as number,
    async stop() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}
