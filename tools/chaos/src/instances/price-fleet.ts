import { fork, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import { polling, Relay, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { PriceTable } from './price-table.js';

export interface FleetOptions {
  /** Where the group stores its log. With `none`, there is no group and the caches are independent. */
  readonly engine: 'postgres' | 'folders' | 'etcd' | 'none';
  readonly size: number;
  /** Routes the connections between instances, and to the log server, through TCP proxies that can be partitioned. */
  readonly isPartitionable?: boolean;
  /** The script that each instance runs. It must call `servePrices`. */
  readonly program?: URL;
}

export interface PriceInstance {
  readonly port: number;
  /** The port on which the other instances reach this one. */
  readonly peerPort: number;
  process?: ChildProcess;
  fromPeers?: Relay;
  toLog?: Relay;
}

const until = polling({ limitMs: 180_000, everyMs: 50 });

/** Runs several instances of the price service as processes that share a dedicated PostgreSQL server. */
export class PriceFleet {
  instances: readonly PriceInstance[] = [];
  /** The first server is the application's database. The last one, which may be the same, stores the group's log. */
  private readonly servers: TestServer[] = [];
  private readonly secret = randomUUID();

  private constructor(
    private readonly options: FleetOptions,
    private readonly folder: string,
  ) {}

  /** Starts the instances of the price service, runs `use` once all are caching, and then stops everything. */
  static async during<T>(options: FleetOptions, use: (fleet: PriceFleet) => Promise<T>): Promise<T> {
    const fleet = new PriceFleet(options, await mkdtemp(join(tmpdir(), 'instances-')));
    // Kill the instances on exit, because a paused process would not notice that its parent has exited.
    const killAll = () => fleet.instances.forEach((instance) => instance.process?.kill('SIGKILL'));
    process.once('exit', killAll);
    try {
      await fleet.open();
      return await use(fleet);
    } finally {
      process.off('exit', killAll);
      await Promise.all(fleet.instances.map((instance) => fleet.kill(instance)));
      await Promise.all(fleet.servers.map((server) => server.dispose()));
      await rm(fleet.folder, { recursive: true, force: true });
    }
  }

  get ports(): readonly number[] {
    return this.instances.map(({ port }) => port);
  }

  async start(instance: PriceInstance): Promise<void> {
    const { engine, program = new URL('price-process.js', import.meta.url) } = this.options;
    const env = {
      ...process.env,
      ...(engine === 'folders' ? this.asMember(instance) : await this.onServer(instance)),
      ENGINE: engine,
      PORT: String(instance.port),
      DATABASE_URL: this.servers[0]?.url,
      LEADER_SECRET: this.secret,
    };
    const child = (instance.process = fork(program, { env, execArgv: [] }));
    await new Promise((resolve, reject) => {
      child.once('message', resolve);
      child.once('exit', (code) => reject(new Error(`The instance on port ${instance.port} ended with ${code}.`)));
    });
    if (instance.peerPort === instance.port) return;
    instance.fromPeers = await Relay.to(instance.port, { port: instance.peerPort });
  }

  async kill({ process: child, fromPeers, toLog }: PriceInstance): Promise<void> {
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
    fromPeers?.close();
    toLog?.close();
  }

  async leader(): Promise<PriceInstance | undefined> {
    const headers = { 'x-leader-secret': this.secret };
    for (const instance of this.instances) {
      const response = await fetch(`http://127.0.0.1:${instance.port}/leader/status`, { headers });
      if (((await response.json()) as { role?: string }).role === 'leader') return instance;
    }
    return undefined;
  }

  async untilAllCache(): Promise<void> {
    for (const port of this.ports) await until(`the instance on port ${port} caches`, () => isHit(port));
  }

  private async open(): Promise<void> {
    const { engine, size, isPartitionable } = this.options;
    const database = await startPostgres();
    this.servers.push(database);
    if (engine === 'etcd') this.servers.push(await startEtcd());
    await PriceTable.create(database.url);
    const ports = await Promise.all(Array.from({ length: size * 2 }, () => freePort()));
    this.instances = ports
      .slice(0, size)
      .map((port, at) => ({ port, peerPort: isPartitionable ? (ports[size + at] as number) : port }));
    await Promise.all(this.instances.map((instance) => this.start(instance)));
    await this.untilAllCache();
  }

  private asMember({ port }: PriceInstance) {
    return {
      LEADER_MEMBERS: this.instances.map((each) => `m${each.port}=http://127.0.0.1:${each.peerPort}`).join(),
      LEADER_NODE_ID: `m${port}`,
      LEADER_DATA_DIR: join(this.folder, String(port)),
    };
  }

  private async onServer(instance: PriceInstance) {
    const log = new URL((this.servers.at(-1) as TestServer).url);
    if (this.options.isPartitionable === true) {
      instance.toLog = await Relay.to(Number(log.port));
      log.port = String(instance.toLog.port);
    }
    return { LOG_URL: log.href, LEADER_URL: `http://127.0.0.1:${instance.peerPort}` };
  }
}

async function isHit(port: number): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${port}/toys/0`);
  await response.arrayBuffer();
  return response.headers.get('cache-status')?.includes('; hit') === true;
}
