import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ElectionState, MemberOptions } from '@quorumkit/leader';
import { freePort } from '@quorumkit/leader/testing';
import { polling, type TestServer, type Until } from '@toystore/harness';
import { bundleTestProgram } from '@toystore/packing/test-program';

export interface ProcessSetup {
  readonly server?: string | undefined;
  readonly members?: readonly MemberOptions[] | undefined;
  readonly lead?: boolean;
  readonly leaseMs?: number;
  /** The job providers of `job-process.ts` that the process registers. Default: only `work`. */
  readonly has?: readonly ('work' | 'polling' | 'hook' | 'state')[];
  /** Whether the process runs without an HTTP server. */
  readonly isWorker?: boolean;
  /** Whether the process blocks in a bootstrap hook until the test calls its `open` method. */
  readonly startsSlowly?: boolean;
  readonly env?: Readonly<Record<string, string>>;
}

type Message = { readonly event: string } | { readonly id: number; readonly result?: unknown; readonly error?: string };

const program = await bundleTestProgram(new URL('../../dist/programs/job-process.js', import.meta.url));
const waitMs = 60_000;

/** A child process that runs `job-process.ts`. */
export class JobProcess {
  /** The events that the process's jobs have reported, and the lines that it has logged. */
  readonly events: string[] = [];
  readonly exited: Promise<unknown>;
  isUp = true;
  private readonly waiting: ((message: Message) => void)[] = [];

  constructor(
    readonly id: string,
    private readonly child: ChildProcess,
  ) {
    this.exited = once(child, 'close').then(() => (this.isUp = false));
    child.stderr?.on('data', (text: Buffer) => this.events.push(text.toString()));
    child.on('message', (message: Message) =>
      'event' in message ? this.events.push(message.event) : this.waiting[message.id]?.(message),
    );
  }

  async call<T>(name: 'open' | 'state' | 'unassigned' | 'jobs', ...args: unknown[]): Promise<T> {
    if (!this.isUp) throw new Error(`${this.id} has exited:\n${this.events.join('\n')}`);
    const reply = new Promise<Message>((resolve) =>
      this.child.send({ id: this.waiting.push(resolve) - 1, name, args }),
    );
    const { result, error } = (await reply) as { readonly result: T; readonly error?: string };
    if (error !== undefined) throw new Error(error);
    return result;
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }
}

/** Up to three processes of one group, which stores its log in an external database or uses embedded Raft. */
export class JobFleet {
  private readonly all: JobProcess[] = [];

  private constructor(
    private readonly server: TestServer | undefined,
    private readonly folder: string,
    readonly members: readonly MemberOptions[],
  ) {}

  static async on(server: TestServer | undefined): Promise<JobFleet> {
    const members = [];
    for (const id of 'abc') members.push({ id, url: `http://127.0.0.1:${await freePort()}`, priority: 1 });
    return new JobFleet(server, await mkdtemp(join(tmpdir(), 'job-fleet-')), members);
  }

  get events(): readonly string[] {
    return this.all.flatMap(({ events }) => events);
  }

  /** Starts a process. Resolves when it has exited or is ready, or with `startsSlowly`, when it is bootstrapping. */
  async start(id: string, setup: ProcessSetup = {}): Promise<JobProcess> {
    const { NODE_OPTIONS: _, ...inherited } = process.env;
    const { url } = this.members.find((member) => member.id === id) as MemberOptions;
    const place = {
      LEADER_NODE_ID: id,
      LEADER_URL: url,
      PORT: new URL(url).port,
      LEADER_DATA_DIR: join(this.folder, id),
    };
    const env = { ...inherited, ...place, LEADER_SECRET: 'the-secret-of-production', ...setup.env };
    const engine = this.server === undefined ? { members: this.members } : { server: this.server.url };
    const stdio = ['ignore', 'ignore', 'pipe', 'ipc'] as const;
    const options = { env, execArgv: [], stdio: [...stdio], serialization: 'advanced' as const };
    const started = new JobProcess(id, fork(program, [JSON.stringify({ ...setup, ...engine })], options));
    this.all.push(started);
    const awaited = setup.startsSlowly === true ? 'starting' : 'ready';
    await this.until(`${id} has started`, () => !started.isUp || started.events.includes(awaited));
    return started;
  }

  /** Waits until one of these processes is the serving leader, and returns it. */
  leaderAmong(processes: readonly JobProcess[]): Promise<JobProcess> {
    return this.until(`one of ${processes.map(({ id }) => id).join(', ')} serves`, async () => {
      const states = await Promise.all(processes.map((each) => each.call<ElectionState>('state')));
      return processes[states.findIndex(({ serving }) => serving)];
    });
  }

  readonly until: Until = polling({ limitMs: waitMs, everyMs: 25, details: () => new Set(this.events) });

  async dispose(): Promise<void> {
    for (const each of this.all) each.signal('SIGKILL');
    await Promise.all(this.all.map(({ exited }) => exited));
    await this.server?.dispose();
    await rm(this.folder, { recursive: true, force: true });
  }
}
