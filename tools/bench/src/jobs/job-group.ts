import { type ChildProcess, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { newFolder } from '../scratch-folder.js';
import type { Call, MemberRequests, MemberMessage, MemberSetup } from './job-protocol.js';

const waitLimitMs = 120_000;

/** A child process that runs `job-member.ts`. It accepts one request at a time. */
export class JobMember {
  private child: ChildProcess | undefined;
  private isFrozen = false;
  private waiting: { resolve(result: unknown): void; reject(error: Error): void } | undefined;

  constructor(
    private readonly setup: Omit<MemberSetup, 'clockAheadMs'>,
    private readonly calls: Call[],
  ) {}

  get isUp(): boolean {
    return this.child?.connected === true && !this.isFrozen;
  }

  async start(clockAheadMs = 0): Promise<void> {
    const child = fork(new URL('job-member.js', import.meta.url), [JSON.stringify({ ...this.setup, clockAheadMs })], {
      execArgv: ['--expose-gc'],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.child = child;
    this.isFrozen = false;
    child.on('message', (message: MemberMessage) =>
      'call' in message ? this.calls.push(message.call) : this.waiting?.resolve(message.result),
    );
    child.on('exit', (code) =>
      this.waiting?.reject(new Error(`Member ${this.setup.nodeId} exited with code ${code}.`)),
    );
    await this.result();
  }

  request<N extends keyof MemberRequests>(name: N, argument = 0): Promise<Awaited<ReturnType<MemberRequests[N]>>> {
    this.child?.send([name, argument]);
    return this.result() as Promise<Awaited<ReturnType<MemberRequests[N]>>>;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** Resolves when the process has exited. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child?.kill(signal) === true) await once(child, 'exit');
  }

  /** Pauses the process. It counts as down until `kill` is called. */
  freeze(): void {
    this.isFrozen = true;
    this.child?.kill('SIGSTOP');
  }

  private result(): Promise<unknown> {
    return new Promise((resolve, reject) => (this.waiting = { resolve, reject }));
  }
}

export type GroupSetup = Pick<MemberSetup, 'server' | 'jobCount' | 'workload' | 'leaseMs' | 'callLog'>;

/** A leader election group of child processes, three by default, with the job executions that they have reported. */
export class JobGroup {
  private constructor(
    readonly members: readonly JobMember[],
    readonly calls: readonly Call[],
  ) {}

  static async start(setup: GroupSetup, size = 3): Promise<JobGroup> {
    const folder = await newFolder('jobs-');
    const { orders: ports } = portBlock(await findFreeBasePort(), {});
    const members = ports
      .slice(0, size)
      .map((port, offset) => ({ id: `member-${offset + 1}`, url: `http://127.0.0.1:${port}` }));
    const calls: Call[] = [];
    const common = { ...setup, members, group: `jobs-${randomUUID()}` };
    const all = members.map(({ id }) => new JobMember({ ...common, nodeId: id, dataDir: join(folder, id) }, calls));
    await Promise.all(all.map((member) => member.start()));
    return new JobGroup(all, calls);
  }

  /** Starts a group, and kills it when `use` has settled. */
  static async during<T>(setup: GroupSetup, use: (group: JobGroup) => Promise<T>): Promise<T> {
    const group = await JobGroup.start(setup);
    return use(group).finally(() => group.kill());
  }

  /** Resolves to the leader once every running member follows it. */
  leader(): Promise<JobMember> {
    return until('a leader', async () => {
      const up = this.members.filter(({ isUp }) => isUp);
      const all = await Promise.all(up.map((member) => member.request('status')));
      const agree = all.every(({ isReady, term }) => isReady && term === all[0]?.term);
      return agree ? up[all.findIndex(({ serving }) => serving)] : undefined;
    });
  }

  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }
}

export async function until<T>(what: string, probe: () => Promise<T | undefined> | T | undefined): Promise<T> {
  for (const deadline = performance.now() + waitLimitMs; performance.now() < deadline; await sleep(10)) {
    const found = await probe();
    if (found !== undefined) return found;
  }
  throw new Error(`Waited ${waitLimitMs} ms for ${what}.`);
}
