import { chownSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './free-port.js';
import { program, unprivileged } from './installed-programs.js';
import { serve, type TestServer } from './test-server.js';

/** Connection poolers for PostgreSQL, by the names of their programs in Debian. */
export type Pooler = 'pgbouncer' | 'pgpool';

export const hasPooler = (pooler: Pooler): boolean => program(pooler) !== undefined;

/** @param settings - Configuration lines to add to the required ones. */
export async function startPooler(
  pooler: Pooler,
  server: TestServer,
  settings: readonly string[] = [],
): Promise<TestServer> {
  const [folder, user, port] = [mkdtempSync(join(tmpdir(), `${pooler}-`)), unprivileged(), await freePort()];
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  const config = join(folder, 'config');
  const behind = new URL(server.url);
  const url = server.url.replace(behind.host, `127.0.0.1:${port}`);
  const common = { command: program(pooler) ?? '', folder, user, url };
  if (pooler === 'pgbouncer') {
    const own = [`listen_port=${port}`, 'listen_addr=127.0.0.1', 'unix_socket_dir=', 'auth_type=any'];
    const database = `postgres = host=127.0.0.1 port=${behind.port} user=${behind.username}`;
    writeFileSync(
      config,
      ['[databases]', database, '[pgbouncer]', ...own, `pidfile=${join(folder, 'pid')}`, ...settings].join('\n'),
    );
    return serve({ ...common, args: [config] }, /process up/);
  }
  const texts = { listen_addresses: '127.0.0.1', backend_hostname0: '127.0.0.1', backend_clustering_mode: 'raw' };
  const folders = { unix_socket_directories: folder, pcp_socket_dir: folder, logdir: folder };
  const quoted = Object.entries({ ...texts, ...folders, pid_file_name: join(folder, 'pid') });
  const numbers = [
    `port=${port}`,
    `pcp_port=${await freePort()}`,
    `backend_port0=${behind.port}`,
    'num_init_children=4',
  ];
  writeFileSync(config, [...quoted.map(([name, value]) => `${name}='${value}'`), ...numbers, ...settings].join('\n'));
  return serve({ ...common, args: ['-n', '-f', config] }, /successfully started/);
}

/** Makes a running PgBouncer use another server, as after a failover. The change takes effect a moment later. */
export function redirectPooler({ folder }: TestServer, server: TestServer): void {
  const config = join(folder, 'config');
  writeFileSync(config, readFileSync(config, 'utf8').replace(/ port=\d+/, ` port=${new URL(server.url).port}`));
  process.kill(Number(readFileSync(join(folder, 'pid'), 'utf8')), 'SIGHUP');
}
