import { execFile, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { freePort } from '@quorumkit/leader/testing';
import { hasEtcd, RunningProgram, startEtcd, type TestServer } from '@toystore/harness';

const run = promisify(execFile);

/**
 * Whether etcd and the Kubernetes programs are installed. To install the latter, run `micromamba create -c conda-forge
 * kubernetes-server kubernetes-client`.
 */
export const hasApiServer =
  hasEtcd &&
  spawnSync('kube-apiserver', ['--version']).status === 0 &&
  spawnSync('kube-controller-manager', ['--version']).status === 0 &&
  spawnSync('kube-scheduler', ['--version']).status === 0 &&
  spawnSync('kubectl', ['version', '--client']).status === 0;

/** With the `restricted` Pod Security level, violating pods are rejected and their workloads cause a warning. */
const namespace = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: {
    name: 'shop',
    labels: { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/warn': 'restricted' },
  },
};

/** The API server of a cluster without nodes, on loopback. It validates and stores objects, but runs no pods. */
export class ApiServer {
  readonly namespace = namespace.metadata.name;

  private constructor(
    private readonly etcd: TestServer,
    /** The API server and its clients, in the order in which they are stopped. */
    private readonly programs: RunningProgram[],
    private readonly folder: string,
    private readonly access: { readonly port: number; readonly token: string },
  ) {}

  static async start(): Promise<ApiServer> {
    const etcd = await startEtcd();
    const folder = await mkdtemp(join(tmpdir(), 'kubernetes-'));
    const inFolder = (name: string): string => join(folder, name);
    const port = await freePort();
    const token = randomBytes(16).toString('hex');
    await run('openssl', ['genrsa', '-out', inFolder('accounts.key'), '2048']);
    await writeFile(inFolder('tokens.csv'), `${token},tester,1,"system:masters"\n`);
    await writeFile(inFolder('kubeconfig'), JSON.stringify(clientOf(port, token)));
    await writeFile(inFolder('namespace.json'), JSON.stringify(namespace));
    const running = new RunningProgram('kube-apiserver', [
      `--etcd-servers=${etcd.url.replace('etcd:', 'http:')}`,
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      `--cert-dir=${inFolder('certificates')}`,
      '--service-account-issuer=https://kubernetes.default.svc',
      `--service-account-key-file=${inFolder('accounts.key')}`,
      `--service-account-signing-key-file=${inFolder('accounts.key')}`,
      `--token-auth-file=${inFolder('tokens.csv')}`,
      '--authorization-mode=RBAC',
      '--service-cluster-ip-range=10.0.0.0/24',
    ]);
    const server = new ApiServer(etcd, [running], folder, { port, token });
    try {
      await server.run('timeout 180 sh -c "until kubectl get --raw /readyz; do sleep 1; done" 2>&1');
      await server.run(`kubectl create -f ${inFolder('namespace.json')}`);
    } catch (cause) {
      await server.stop();
      throw new Error(`The API server did not become ready: ${running.output.slice(-4000)}`, { cause });
    }
    return server;
  }

  /** Runs a shell command in which `kubectl` connects to this server. */
  run(command: string, cwd?: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const env = { ...process.env, KUBECONFIG: join(this.folder, 'kubeconfig') };
    return run('sh', ['-c', command], { env, maxBuffer: 64 * 1024 * 1024, ...(cwd !== undefined && { cwd }) });
  }

  /** Calls the API without the cost of starting `kubectl`. A PATCH is a JSON merge patch. */
  async call<T>(method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: unknown): Promise<T> {
    const { port, token } = this.access;
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
    };
    const sent = request({ host: '127.0.0.1', port, method, path, headers, rejectUnauthorized: false });
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
    const content = await text(response);
    if ((response.statusCode ?? 500) >= 300) throw new Error(`${method} ${path} failed: ${content}`);
    return JSON.parse(content) as T;
  }

  /** Starts the real controllers that create and replace the pods of StatefulSets, and maintain disruption budgets. */
  startControllers(): void {
    this.startClient('kube-controller-manager', [
      '--controllers=statefulset,disruption,serviceaccount',
      // The default of this feature gate depends on the Kubernetes release. This project's documentation assumes that
      // it is off.
      '--feature-gates=MaxUnavailableStatefulSet=false',
      '--kube-api-qps=200',
    ]);
  }

  /** Starts the real scheduler, which assigns pods to the Node objects that a test has created. */
  startScheduler(): void {
    this.startClient('kube-scheduler', []);
  }

  async stop(): Promise<void> {
    for (const program of this.programs) await program.end('SIGTERM');
    await this.etcd.dispose();
    await rm(this.folder, { recursive: true, force: true });
  }

  private startClient(command: string, args: readonly string[]): void {
    const common = [`--kubeconfig=${join(this.folder, 'kubeconfig')}`, '--leader-elect=false', '--secure-port=0'];
    this.programs.unshift(new RunningProgram(command, [...common, ...args]));
  }
}

function clientOf(port: number, token: string): unknown {
  const cluster = { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: namespace.metadata.name } }],
    'current-context': 'test',
  };
}
