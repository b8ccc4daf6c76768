import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import type { VirtualClock } from '@quorumkit/raft/internal/testing';
import { sendSignal, spawnGroup } from '@toystore/harness';
import { Inbox } from './inbox.js';
import { packetOf, parsePacket, type Packet } from './packet.js';
import type { Fail } from './guarantees.js';
import { secondResponse, unknownRequest } from './response-check.js';
import type { Warn } from './warnings.js';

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
  readonly warn: Warn;
  readonly clock: VirtualClock;
  readonly log: (text: string) => void;
}

const floodLimits = { windowMs: 10_000, lines: 50_000, characters: 100_000_000, lineLength: 4_000_000 };
/** Beyond this backlog, messages to a node that does not read them are dropped, as with a full socket buffer. */
const unreadCharactersMax = 16_000_000;
const stderrCharactersMax = 4000;
const initId = 1;
/** After this time, a still silent node gets its peers' messages, as it may need them to respond to `init`. */
const awakeAfterMs = 1000;
/** How long to read a killed node's stderr. A child that left the process group could keep it open forever. */
const drainMsMax = 1000;

/** As in Maelstrom, each node receives `init` from a client of its own: n0 from c0. */
export function initClientOf(node: string): string {
  return `c${node.slice(1)}`;
}

/** Runs one Maelstrom node in its own process group, so that signals also reach the children of a wrapper script. */
export class NodeProcess {
  isPaused = false;
  /** The number of messages that the node has sent, across restarts, excluding its responses to `init`. */
  messagesSent = 0;
  stderr = '';
  startError: Error | undefined;
  /** Resolves when the stderr of all killed processes has been read. */
  drained: Promise<unknown> = Promise.resolve();
  private child: ChildProcessWithoutNullStreams | undefined;
  private partialLine = '';
  private inbox: Inbox | undefined;
  private starts = 0;
  private written = { since: 0, lines: 0, characters: 0 };

  constructor(
    readonly id: string,
    private readonly around: Surroundings,
  ) {}

  get isUp(): boolean {
    return this.child !== undefined;
  }

  /** Whether the running process has responded to `init`. */
  get isReady(): boolean {
    return this.inbox?.isReady ?? false;
  }

  /** The node's output since its last newline. */
  get unfinishedLine(): string {
    return this.partialLine;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): void {
    if (this.isUp) return;
    const { program, dataDir, nodes, clock, log } = this.around;
    if (this.starts++ > 0) log(`--- restarted at ${clock.now.toFixed(0)} ms ---\n`);
    mkdirSync(dataDir, { recursive: true });
    const env = { ...process.env, NODE_DATA_DIR: dataDir };
    const child = spawnGroup(program.executable, program.args, { cwd: program.cwd, env });
    this.child = child;
    const inbox = (this.inbox = new Inbox((line) => child.stdin.write(`${line}\n`)));
    clock.after(awakeAfterMs, () => this.inbox === inbox && inbox.advance('awake'));
    child.on('error', (error) => (this.startError = error));
    // Kill the node's own child processes too. They would keep its pipes open, and `close` would never be emitted.
    child.on('exit', () => this.child === child && this.signal('SIGKILL'));
    child.on('close', (code, signal) => {
      if (this.child === child) this.fail('No Crash', `ended by itself with ${signal ?? `exit code ${code}`}`);
    });
    // A broken pipe is detected later, as the node's exit or its lack of responses.
    child.stdin.on('error', () => undefined);
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.child === child && this.read(text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.stderr = (this.stderr + text).slice(-stderrCharactersMax);
      log(text);
      if (this.child === child) this.count(text, 0);
    });
    const init = { type: 'init', msg_id: initId, node_id: this.id, node_ids: nodes };
    child.stdin.write(`${packetOf({ from: initClientOf(this.id), to: this.id }, init).line}\n`);
  }

  kill(): void {
    this.signal('SIGKILL');
    const { child } = this;
    child?.stdin.destroy();
    child?.stdout.destroy();
    if (child !== undefined && !child.stderr.closed) {
      const deadline = setTimeout(() => child.stderr.destroy(), drainMsMax);
      const closed = new Promise((resolve) => child.stderr.once('close', resolve));
      this.drained = Promise.all([this.drained, closed.then(() => clearTimeout(deadline))]);
    }
    this.child = this.inbox = undefined;
    this.isPaused = false;
    this.partialLine = '';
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
  deliver(packet: Packet): boolean {
    const { child, inbox } = this;
    if (child === undefined || inbox === undefined) return false;
    if (child.stdin.writableLength + inbox.heldCharacters > unreadCharactersMax) return false;
    inbox.add(packet);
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
    const shown = line.length > 200 ? `${line.slice(0, 200)}…` : line;
    if ('problem' in packet) {
      return this.fail('Protocol', `wrote a line that is not a valid message: ${shown}\n${packet.problem}`);
    }
    if (packet.to !== initClientOf(this.id)) {
      this.messagesSent += 1;
      this.inbox?.advance('awake');
      return this.around.send(packet);
    }
    if (packet.body['in_reply_to'] !== initId) return this.around.warn(unknownRequest, `${this.id} sent ${shown}`);
    if (this.isReady) return this.around.warn(secondResponse, `${this.id} sent ${shown}`);
    if (packet.body['type'] !== 'init_ok') return this.fail('Protocol', `responded to init with ${shown}`);
    this.inbox?.advance('ready');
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
    if (this.pid !== undefined) sendSignal(-this.pid, signal);
  }
}
