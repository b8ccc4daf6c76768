import { spawn, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { freePort } from '@quorumkit/leader/testing';

export interface RedisServer {
  readonly program: string;
  readonly url: string;
  stop(): void;
}

/** Starts Valkey or Redis from the PATH, without persistence. Resolves to undefined if neither is installed. */
export async function startRedis(): Promise<RedisServer | undefined> {
  const program = ['valkey-server', 'redis-server'].find((name) => spawnSync(name, ['--version']).status === 0);
  if (program === undefined) return undefined;
  const port = String(await freePort());
  const server = spawn(program, ['--bind', '127.0.0.1', '--port', port, '--save', ''], { cwd: tmpdir() });
  const stop = () => void server.kill();
  process.once('exit', stop);
  await new Promise<void>((resolve, reject) => {
    let log = '';
    server.stdout.on('data', (bytes) => (log += String(bytes)).includes('Ready to accept') && resolve());
    server.once('exit', () => reject(new Error(`${program} did not start:\n${log}`)));
  });
  return { program, url: `redis://127.0.0.1:${port}`, stop };
}
