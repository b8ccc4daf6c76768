import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type TransportResponse, type TransportCall, UndiciTransport } from '@toystore/contracts';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { EarlierRelease } from './earlier-release.js';
import { closing, jobName, type Ledger, type Step } from './ledger.js';
import { groupSecret } from './request-log.js';

const ledgerProgram = new URL('../../dist/earlier-release/member-process.js', import.meta.url);
const thinkMs = 10;
/** A client's pause between commands while a member starts, because startup is several times slower under full load. */
const startupThinkMs = 200;
/** After this many entries, running members have a new snapshot and a trimmed log (see member-process.ts). */
const entriesUntilTrimmed = 300;
const clientNames = ['ada', 'ben', 'cem'];

/** One process of the test application, which is a member of a group with a replicated log. */
export class Member {
  private child: ChildProcess | undefined;
  private output = '';
  /** The lines of the member's output that contain the group's secret. */
  readonly leaks: string[] = [];
  readonly transport: UndiciTransport;

  constructor(
    readonly name: string,
    readonly url: string,
    readonly dataDir: string,
    /** The variables of the member's next start. */
    readonly env: Record<string, string>,
    private readonly programOf: (name: string) => string,
  ) {
    this.transport = new UndiciTransport({ baseUrl: url, receiver: name, connections: 16 });
  }

  start(): void {
    const env = { ...process.env, ...this.env, NODE_ID: this.name, DATA_DIR: this.dataDir, LEADER_URL: this.url };
    const child = spawn(process.execPath, [this.programOf(this.name)], { stdio: ['ignore', 'pipe', 'pipe'], env });
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        if (line.includes(groupSecret)) this.leaks.push(line);
        if (!line.startsWith('request ')) this.output = `${this.output}${line}\n`.slice(-8000);
      });
    this.child = child;
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    const { child } = this;
    this.child = undefined;
    child?.kill(signal);
    await until(`${this.name} has ended`, () => Promise.resolve(child?.exitCode !== null || child.signalCode !== null));
  }

  /** The exit code and last output of the process if it has exited by itself, and otherwise undefined. */
  get failure(): string | undefined {
    const { exitCode } = this.child ?? {};
    return exitCode == null ? undefined : `${this.name} ended with code ${exitCode}: ${this.output}`;
  }

  /** A member that has lost its disk is ready only when it is a voter again, which is later than it has the data. */
  async isReady(): Promise<boolean> {
    return (await this.send({ method: 'GET', path: '/steps/ready' }))?.body.toString() === 'true';
  }

  /** Returns the member's state, or undefined if it does not respond. */
  async ledger(): Promise<Ledger | undefined> {
    const response = await this.send({ method: 'GET' });
    return response?.status === 200 ? (JSON.parse(response.body.toString()) as Ledger) : undefined;
  }

  /** Proposes a command, and returns whether it was acknowledged. */
  async take(step: Step): Promise<boolean> {
    const headers = { 'content-type': 'application/json' };
    return (await this.send({ method: 'POST', headers, body: JSON.stringify(step) }))?.status === 201;
  }

  private async send(
    request: Pick<TransportCall, 'method'> & Partial<TransportCall>,
  ): Promise<TransportResponse | undefined> {
    try {
      return await this.transport.request({ path: '/steps', deadlineMs: 5_000, ...request });
    } catch {
      // The member's process has exited or is not listening yet. The caller retries.
      return undefined;
    }
  }
}

/** Three members of an earlier release that are upgraded one by one, while clients propose commands continuously. */
export class UpgradedGroup {
  private readonly clients: readonly Promise<readonly [name: string, acknowledged: number]>[];
  private isOpen = true;
  private isGone = false;
  private isMemberStarting = false;

  private constructor(
    private readonly folder: string,
    private readonly earlier: EarlierRelease,
    readonly members: readonly Member[],
  ) {
    for (const member of members) member.start();
    this.clients = clientNames.map((name) => this.work(name));
  }

  /** @param engine - The URL of the server that stores the log. By default, the members use embedded Raft. */
  static async start(release: number, engine = '', variables: Record<string, string> = {}): Promise<UpgradedGroup> {
    const { orders: ports } = portBlock(await findFreeBasePort(), {});
    const urls = ports.map((port) => `http://127.0.0.1:${port}`);
    const names = ports.map((_, place) => `member-${place + 1}`);
    const folder = await mkdtemp(join(tmpdir(), 'upgraded-group-'));
    const earlier = await EarlierRelease.install(release, names);
    const env = { MEMBERS: urls.join(), ENGINE: engine, ...variables };
    const program = await earlier.build(ledgerProgram);
    const members = names.map(
      (name, place) => new Member(name, urls[place] ?? '', join(folder, name), { ...env }, program),
    );
    return new UpgradedGroup(folder, earlier, members);
  }

  /** Resolves when every client and the leader's job have completed a command that they began after this call. */
  async progress(): Promise<void> {
    const { last: before } = await this.newest();
    await this.until('every client and the job have made progress', async () => {
      const { last } = await this.newest();
      return [...clientNames, jobName].every((name) => (last[name] ?? 0) > (before[name] ?? 0) + 1);
    });
  }

  /** Stops a member with SIGTERM, restarts it with the given release, and waits until it has caught up and is ready. */
  async replace(member: Member, release: 'tested' | 'earlier', { losesDisk = false } = {}): Promise<void> {
    await member.end('SIGTERM');
    const trimmedAt = (await this.newest()).applied + entriesUntilTrimmed;
    await this.progress();
    await this.until(`${member.name} needs a snapshot`, async () => (await this.newest()).applied >= trimmedAt);
    await (release === 'tested' ? this.earlier.upgrade(member.name) : this.earlier.goBack(member.name));
    if (losesDisk) await rm(member.dataDir, { recursive: true, force: true });
    const { applied } = await this.newest();
    member.start();
    this.isMemberStarting = true;
    await this.until(`${member.name} listens`, async () => (await member.ledger()) !== undefined);
    this.isMemberStarting = false;
    await this.until(`${member.name} has caught up`, async () => ((await member.ledger())?.applied ?? 0) >= applied);
    await this.until(`${member.name} is ready`, () => member.isReady());
    await this.progress();
  }

  /** Stops the clients. Returns each client's last acknowledged command number, and each member's final state. */
  async end(): Promise<{ acknowledged: Readonly<Record<string, number>>; ledgers: readonly (Ledger | undefined)[] }> {
    this.isOpen = false;
    const acknowledged = Object.fromEntries(await Promise.all(this.clients));
    await this.take({ by: closing, number: 1 });
    // A run of the job that is in flight can still add a command, so a later read could find the members apart again.
    let ledgers: readonly (Ledger | undefined)[] = [];
    await this.until('all members have applied every command', async () => {
      ledgers = await Promise.all(this.members.map((member) => member.ledger()));
      const [first, ...others] = ledgers;
      return first?.last[closing] === 1 && others.every((ledger) => ledger?.applied === first.applied);
    });
    return { acknowledged, ledgers };
  }

  async dispose(): Promise<void> {
    this.isOpen = false;
    this.isGone = true;
    await Promise.all(this.members.map((member) => member.end('SIGKILL')));
    await Promise.all(this.members.map(({ transport }) => transport.close()));
    await this.earlier.remove();
    await rm(this.folder, { recursive: true, force: true });
  }

  private async newest(): Promise<Ledger> {
    const ledgers = await Promise.all(this.members.map((member) => member.ledger()));
    return ledgers.reduce<Ledger>(
      (newest, ledger) => (ledger !== undefined && ledger.applied > newest.applied ? ledger : newest),
      { applied: 0, digest: '', last: {}, faults: [] },
    );
  }

  private async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    await until(what, async () => {
      const failures = this.members.flatMap(({ failure }) => failure ?? []);
      if (failures.length > 0) throw new Error(failures.join('\n'));
      return condition();
    });
  }

  private async work(name: string): Promise<readonly [name: string, acknowledged: number]> {
    let acknowledged = 0;
    while (this.isOpen) {
      await this.take({ by: name, number: acknowledged + 1 });
      acknowledged++;
      await sleep(this.isMemberStarting ? startupThinkMs : thinkMs);
    }
    return [name, acknowledged];
  }

  /** Tries the members in turn, regardless of which one leads, until the command is acknowledged. */
  private async take(step: Step): Promise<void> {
    for (let turn = step.number; !this.isGone; turn++) {
      if (await this.members[turn % this.members.length]?.take(step)) return;
      await sleep(thinkMs);
    }
  }
}
