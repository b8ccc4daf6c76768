import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, type Dispatcher, request } from 'undici/index.js';
import type { LedgerState, Step } from './member-process.js';
import { freePort } from '@quorumkit/leader/testing';
import { RunningProgram } from '@toystore/harness';
import { bundleTestProgram } from '@toystore/packing/test-program';

const program = await bundleTestProgram(new URL('../../dist/programs/member-process.js', import.meta.url));

/** One process of the test application. It keeps its URL across restarts. */
export class FleetMember {
  /** The exit code and last output of the process if it has exited by itself. */
  failure: string | undefined;
  private readonly agent = new Agent();
  private running: RunningProgram | undefined;

  private constructor(
    readonly url: string,
    private readonly args: readonly string[],
  ) {}

  static async on(server: string, leaseMs: number): Promise<FleetMember> {
    const port = String(await freePort());
    const member = new FleetMember(`http://127.0.0.1:${port}`, [server, port, String(leaseMs)]);
    member.start();
    return member;
  }

  start(): void {
    const { NODE_OPTIONS: _, ...env } = process.env;
    const running = (this.running = new RunningProgram(process.execPath, [program, ...this.args], { env }));
    void running.ended.then((code) => {
      if (code !== 'SIGKILL') this.failure = `${this.url} ended with ${code}: ${running.output.slice(-4000)}`;
    });
  }

  async kill(): Promise<void> {
    await this.running?.end('SIGKILL');
  }

  async dispose(): Promise<void> {
    await this.agent.destroy();
    await this.kill();
  }

  async pause(ms: number): Promise<void> {
    this.running?.signal('SIGSTOP');
    await sleep(ms);
    this.running?.signal('SIGCONT');
  }

  /** Returns the member's state, or undefined if it does not respond. */
  async state(): Promise<LedgerState | undefined> {
    const response = await this.send({ method: 'GET' }, 2000);
    return response?.status === 200 ? (response.json as LedgerState) : undefined;
  }

  /** Returns the number of members that have received a status response from this process since it started. */
  async followers(): Promise<number> {
    const response = await this.send({ method: 'GET' }, 2000, '/ledger/followers');
    return response?.status === 200 ? (response.json as number) : 0;
  }

  /** Proposes a command, and returns the term in which it was committed, or undefined if it was not acknowledged. */
  async take(step: Step): Promise<number | undefined> {
    const headers = { 'content-type': 'application/json' };
    const response = await this.send({ method: 'POST', headers, body: JSON.stringify(step) }, 1000);
    return response?.status === 201 ? (response.json as { readonly term: number }).term : undefined;
  }

  private async send(
    options: Pick<Dispatcher.RequestOptions, 'method' | 'headers' | 'body'>,
    timeoutMs: number,
    path = '/ledger',
  ): Promise<{ readonly status: number; readonly json: unknown } | undefined> {
    try {
      const signal = AbortSignal.timeout(timeoutMs);
      const { statusCode, body } = await request(`${this.url}${path}`, { ...options, dispatcher: this.agent, signal });
      return { status: statusCode, json: await body.json() };
    } catch {
      // The process has ended, is paused or is unreachable. The caller retries.
      return undefined;
    }
  }
}

export interface Acknowledgement {
  readonly at: number;
  readonly term: number;
  readonly by: FleetMember;
}

/**
 * A client that proposes one numbered command (`Step`) after another. It tries the members in turn, with the same
 * idempotency key, until the command is acknowledged.
 */
export class FleetClient {
  acknowledged = 0;
  latest: Acknowledgement | undefined;
  private isEnding = false;
  private isAbandoned = false;
  private readonly run: Promise<void>;

  constructor(
    private readonly name: string,
    private readonly members: readonly FleetMember[],
  ) {
    this.run = this.work();
  }

  /** Stops the client, and resolves when the command in flight has been acknowledged. */
  async end(): Promise<void> {
    this.isEnding = true;
    await this.run;
  }

  /** Stops the client without waiting for the command in flight to be acknowledged. */
  async abandon(): Promise<void> {
    this.isAbandoned = true;
    await this.run;
  }

  private async work(): Promise<void> {
    for (let number = 1; !this.isEnding; number++) {
      const acknowledgement = await this.take({ client: this.name, number });
      if (acknowledgement === undefined) return;
      this.latest = acknowledgement;
      this.acknowledged = number;
    }
  }

  private async take(step: Step): Promise<Acknowledgement | undefined> {
    for (let turn = this.members.indexOf(this.latest?.by as FleetMember); !this.isAbandoned; turn++) {
      const by = this.members[Math.max(0, turn) % this.members.length] as FleetMember;
      const term = await by.take(step);
      if (term !== undefined) return { at: performance.now(), term, by };
      await sleep(5);
    }
    return undefined;
  }
}
