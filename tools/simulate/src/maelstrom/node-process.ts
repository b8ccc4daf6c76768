import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { packetOf, parsePacket, type Packet } from './packet.js';
import type { Fail } from './promises.js';

export interface Program {
  readonly executable: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

interface Surroundings {
  readonly program: Program;
  readonly nodes: readonly string[];
  readonly dataDir: string;
  readonly send: (packet: Packet) => void;
  readonly fail: Fail;
}

const floodLimits = { windowMs: 10_000, lines: 50_000, characters: 100_000_000, lineLength: 4_000_000 };
/** Messages for a node that does not read are lost beyond this, as behind a full socket. */
const unreadCharactersMax = 16_000_000;
const stderrKept = 4000;
/** Sends `init`. */
const starter = 'c0';

/** One node as a process group of its own, so that signals reach what a wrapper script has started. */
export class NodeProcess {
  isPaused = false;
  /** The running process has answered `init`. */
  isReady = false;
  /** Over all its processes, without the answers to `init`. */
  messagesSent = 0;
  /** The end of it. */
  stderr = '';
  startError: Error | undefined;
  private child: ChildProcessWithoutNullStreams | undefined;
  private partialLine = '';
  private early = '';
  private written = { since: 0, lines: 0, characters: 0 };

  constructor(
    readonly id: string,
    private readonly around: Surroundings,
  ) {}

  get isUp(): boolean {
    return this.child !== undefined;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): void {
    if (this.isUp) return;
    const { program, dataDir, nodes } = this.around;
    mkdirSync(dataDir, { recursive: true });
    const env = { ...process.env, NODE_DATA_DIR: dataDir };
    const child = spawn(program.executable, program.args, { cwd: program.cwd, env, detached: true });
    this.child = child;
    child.on('error', (error) => (this.startError = error));
    // Children that are left would hold the pipes open, and `close` would never come.
    child.on('exit', () => this.child === child && this.signal('SIGKILL'));
    child.on('close', (code, signal) => {
      if (this.child === child) this.fail('No Crash', `ended by itself with ${signal ?? `exit code ${code}`}`);
    });
    // A broken pipe shows as the node's end or as its silence.
    child.stdin.on('error', () => undefined);
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.child === child && this.read(text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.stderr = (this.stderr + text).slice(-stderrKept);
      this.count(text, 0);
    });
    const init = { type: 'init', msg_id: 1, node_id: this.id, node_ids: nodes };
    child.stdin.write(`${packetOf({ from: starter, to: this.id }, init).line}\n`);
  }

  kill(): void {
    this.signal('SIGKILL');
    for (const stream of this.child?.stdio ?? []) stream?.destroy();
    this.child = undefined;
    this.isPaused = this.isReady = false;
    this.partialLine = this.early = '';
  }

  pause(): void {
    this.isPaused = this.isUp;
    this.signal('SIGSTOP');
  }

  resume(): void {
    this.isPaused = false;
    this.signal('SIGCONT');
  }

  /** @returns false when the message is lost. */
  deliver({ line }: Packet): boolean {
    const stdin = this.child?.stdin;
    if (stdin === undefined || stdin.writableLength + this.early.length > unreadCharactersMax) return false;
    if (this.isReady) stdin.write(`${line}\n`);
    else this.early += `${line}\n`;
    return true;
  }

  private read(text: string): void {
    const lines = text.split('\n');
    lines[0] = this.partialLine + lines[0];
    this.partialLine = lines.pop() ?? '';
    if (this.partialLine.length > floodLimits.lineLength) {
      return this.fail('No Flood', `wrote a line of more than ${floodLimits.lineLength} characters`);
    }
    this.count(text, lines.length);
    for (const line of lines) if (this.isUp && line.trim() !== '') this.take(line);
  }

  private take(line: string): void {
    const packet = parsePacket(this.id, line);
    if (packet === undefined) return this.fail('Protocol', `wrote a line that is no message: ${line.slice(0, 200)}`);
    if (packet.to !== starter) {
      this.messagesSent += 1;
      return this.around.send(packet);
    }
    if (packet.body['type'] !== 'init_ok') return this.fail('Protocol', `answered init with ${line.slice(0, 200)}`);
    this.isReady = true;
    this.child?.stdin.write(this.early);
    this.early = '';
  }

  private count(text: string, lines: number): void {
    const now = performance.now();
    if (now - this.written.since > floodLimits.windowMs) this.written = { since: now, lines: 0, characters: 0 };
    const { written } = this;
    written.lines += lines;
    written.characters += text.length;
    if (written.lines <= floodLimits.lines && written.characters <= floodLimits.characters) return;
    const amount = `${written.lines} messages and ${Math.round(written.characters / 1e6)} MB`;
    this.fail('No Flood', `wrote ${amount} within ${floodLimits.windowMs / 1000} s`);
  }

  private fail(promise: Parameters<Fail>[0], what: string): void {
    this.kill();
    this.around.fail(promise, `${this.id} ${what}`, this.id);
  }

  private signal(signal: NodeJS.Signals): void {
    try {
      if (this.pid !== undefined) process.kill(-this.pid, signal);
    } catch (error) {
      // The group has ended already. macOS says EPERM of one that holds only zombies.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  }
}
