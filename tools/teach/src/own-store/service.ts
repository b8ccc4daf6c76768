import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterThisProcess, sendSignal, spawnGroup } from '@toystore/harness';
import { hasProcessTable, listeningPorts, processesWith } from './process-table.js';

const outputCharactersMax = 1500;
/** A server without SO_REUSEADDR cannot bind its port until the previous process's connections have left TIME_WAIT. */
const portBusyMsMax = 70_000;
const assumedStartMs = 3000;
/** Also ends the processes that have outlived the service's command or left its process group. */
const watchdogScript = 'kill -s KILL -- "-$1" $(grep -ls "$2" /proc/[0-9]*/environ | cut -d/ -f3)';

/** A shell command in its own process group, so that signals also reach the children of a wrapper script. */
export class Service {
  /** The end of stdout and stderr, including those of earlier runs. */
  output = '';
  /** The lines in which the latest run has reported that its address is in use. */
  addressError: string | undefined;
  private readonly id = randomUUID();
  private running: { readonly child: ChildProcess; readonly watchdog: ChildProcess } | undefined;

  constructor(
    readonly name: string,
    private readonly command: string,
    private readonly cwd: string,
  ) {}

  /** How the command failed by itself. Exit code 0 is no failure, because a script may leave a server running. */
  get crash(): string | undefined {
    const { exitCode, signalCode } = this.running?.child ?? {};
    return exitCode || signalCode ? `${this.name} ended with ${signalCode ?? `exit code ${exitCode}`}` : undefined;
  }

  /** Whether the service has crashed, or has exited and left no process. */
  get hasEnded(): boolean {
    if (this.crash !== undefined) return true;
    return hasProcessTable && this.running?.child.exitCode === 0 && this.processes().length === 0;
  }

  get ports(): number[] {
    return this.processes().flatMap(listeningPorts);
  }

  /** Without a process table, a service is assumed to listen unless it has crashed. */
  get listens(): boolean {
    return hasProcessTable ? this.ports.length > 0 : this.crash === undefined;
  }

  /** Whether the service has reported that its address is in use, and has crashed or does not listen. */
  get isPortTaken(): boolean {
    return this.addressError !== undefined && (this.crash !== undefined || !this.listens);
  }

  /** Like `startOnce`, but retries while the service crashes on a taken port. */
  async start(timeoutMs: number): Promise<void> {
    const retryUntil = performance.now() + portBusyMsMax;
    for (;;) {
      const isCurrent = await this.startOnce(timeoutMs);
      if (!isCurrent || !this.crash || !this.isPortTaken || performance.now() > retryUntil) return;
      this.kill();
    }
  }

  /** Resolves when the service listens or has crashed, or after `timeoutMs`. Returns false if it was killed meanwhile. */
  async startOnce(timeoutMs: number): Promise<boolean> {
    this.spawn();
    const { running } = this;
    const waitUntil = performance.now() + (hasProcessTable ? timeoutMs : assumedStartMs);
    do await sleep(200);
    while (this.running === running && !this.crash && this.ports.length === 0 && performance.now() < waitUntil);
    if (this.crash) await sleep(1000);
    return this.running === running;
  }

  signal(signal: NodeJS.Signals): void {
    const group = this.running?.child.pid;
    if (group === undefined) return;
    sendSignal(-group, signal);
    for (const pid of this.processes()) sendSignal(pid, signal);
  }

  kill(): void {
    if (this.running === undefined) return;
    this.signal('SIGKILL');
    const { child, watchdog } = this.running;
    this.running = undefined;
    watchdog.kill('SIGKILL');
    for (const pipe of child.stdio) pipe?.destroy();
  }

  private spawn(): void {
    if (this.output !== '') this.output = `${this.output.trimEnd()}\n(own-store started it again.)\n`;
    this.addressError = undefined;
    let recent = '';
    const env = { ...process.env, OWN_STORE_SERVICE: this.id };
    const child = spawnGroup('sh', ['-c', this.command], { cwd: this.cwd, env });
    const keep = (text: unknown): void => {
      // A long stack trace may follow the error, so the end of the output is not enough to find it.
      recent = `${recent.slice(-outputCharactersMax)}${text}`;
      this.addressError = recent.match(/^.*address (already )?in use.*$/gim)?.join('\n') ?? this.addressError;
      this.output = `${this.output}${text}`.slice(-outputCharactersMax);
    };
    child.on('error', keep);
    for (const pipe of [child.stdout, child.stderr]) pipe.setEncoding('utf8').on('data', keep);
    const watchdog = afterThisProcess(['sh', '-c', watchdogScript, 'watchdog', String(child.pid), this.id]);
    this.running = { child, watchdog };
  }

  private processes(): number[] {
    return processesWith(`OWN_STORE_SERVICE=${this.id}`);
  }
}
