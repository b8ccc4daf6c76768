import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { freePort } from '@quorumkit/leader/testing';
import { RunningProgram } from '@toystore/harness';

export interface RedisServer {
  readonly program: string;
  readonly url: string;
  stop(): Promise<unknown>;
}

/** Starts Valkey or Redis from the PATH, without persistence. Resolves to undefined if neither is installed. */
export async function startRedis(): Promise<RedisServer | undefined> {
  const program = ['valkey-server', 'redis-server'].find((name) => spawnSync(name, ['--version']).status === 0);
  if (program === undefined) return undefined;
  const port = String(await freePort());
  const server = new RunningProgram(program, ['--bind', '127.0.0.1', '--port', port, '--save', ''], { cwd: tmpdir() });
  await server.printed('Ready to accept');
  return { program, url: `redis://127.0.0.1:${port}`, stop: () => server.end('SIGTERM') };
}
