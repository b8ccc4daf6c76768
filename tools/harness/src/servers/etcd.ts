import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './free-port.js';
import { program } from './installed-programs.js';
import { serve, type TestServer } from './test-server.js';

const etcd = program('etcd');

export const hasEtcd = etcd !== undefined;

export async function startEtcd(): Promise<TestServer> {
  const [server] = await startEtcdCluster(1);
  return server as TestServer;
}

/** Starts a new cluster, and returns its members, each of which has its own URL. */
export async function startEtcdCluster(size: number): Promise<readonly TestServer[]> {
  const members: EtcdMember[] = [];
  for (let number = 1; number <= size; number++)
    members.push({ name: `etcd-${number}`, port: await freePort(), peer: `http://127.0.0.1:${await freePort()}` });
  const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  // Start the members concurrently, because none becomes ready before a majority is running.
  return Promise.all(members.map((member) => startEtcdMember(member, cluster)));
}

interface EtcdMember {
  readonly name: string;
  readonly port: number;
  readonly peer: string;
}

/** @param cluster - All members, in the format of `--initial-cluster`. */
export function startEtcdMember(
  { name, port, peer }: EtcdMember,
  cluster: string,
  options: readonly string[] = [],
): Promise<TestServer> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-'));
  const client = `http://127.0.0.1:${port}`;
  const addresses = [
    ...['--listen-client-urls', client, '--advertise-client-urls', client],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', cluster],
  ];
  const args = ['--name', name, '--data-dir', join(folder, 'data'), ...addresses, ...options];
  return serve(
    { command: etcd ?? '', args, folder, url: `etcd://127.0.0.1:${port}` },
    /ready to serve client requests|serving insecure client requests/,
  );
}
