import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '@quorumkit/leader/testing';
import { newFolder } from './scratch-folder.js';
import type { ServerProcess } from './server-process.js';

const startAttempts = 50;
const startPollMs = 100;

/** Starts nginx in front of `upstream`, with `path` cached. Resolves to undefined if nginx is not installed. */
export async function startNginxCache(upstream: string, path: string): Promise<ServerProcess | undefined> {
  if (spawnSync('nginx', ['-v']).error !== undefined) return undefined;
  const folder = await newFolder('toystore-nginx-');
  const port = await freePort();
  const configuration = join(folder, 'nginx.conf');
  await writeFile(configuration, nginxConfiguration({ folder, port, upstream }));
  // nginx runs as one process, like the other benchmarked servers. `-e` keeps it out of the system's log folder.
  const child: ChildProcess = spawn('nginx', ['-c', configuration, '-e', join(folder, 'error.log')], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const stop = async (): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null) {
      const exited = once(child, 'exit');
      child.kill('SIGTERM');
      await exited;
    }
    await rm(folder, { recursive: true, force: true });
  };
  const url = `http://127.0.0.1:${port}`;
  try {
    await untilHit(`${url}${path}`);
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, pid: child.pid as number, stop };
}

function nginxConfiguration({ folder, port, upstream }: { folder: string; port: number; upstream: string }): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (what) => `${what}_temp_path ${folder}/${what};`,
  );
  return `
    daemon off;
    master_process off;
    pid ${folder}/nginx.pid;
    events { worker_connections 1024; }
    http {
      access_log off;
      keepalive_requests 1000000000;
      ${temporary.join('\n      ')}
      proxy_cache_path ${folder}/cache keys_zone=products:1m;
      server {
        listen 127.0.0.1:${port};
        location / {
          proxy_pass ${upstream};
          proxy_cache products;
          proxy_cache_valid 200 1h;
          add_header X-Cache $upstream_cache_status;
        }
      }
    }
  `;
}

async function untilHit(url: string): Promise<void> {
  let last = 'nothing';
  for (let attempt = 0; attempt < startAttempts; attempt += 1) {
    const response = await fetch(url).catch((error: Error) => error);
    if (response instanceof Response) {
      await response.arrayBuffer();
      last = `${response.status}, X-Cache: ${response.headers.get('x-cache')}`;
      if (response.headers.get('x-cache') === 'HIT') return;
    } else last = response.message;
    await sleep(startPollMs);
  }
  throw new Error(`nginx did not serve ${url} from its cache; its last response was ${last}.`);
}
