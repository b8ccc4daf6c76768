import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { sendSignal } from '../grading/send-signal.js';
import { hasProcessTable, isListening, processesWith } from './process-table.js';

const outputCharactersMax = 1500;
/** A server without SO_REUSEADDR cannot bind its port until the previous process's connections have left TIME_WAIT. */
const portBusyMsMax = 70_000;
const assumedStartMs = 3000;
/** Ends a service when the checker's pipe closes, even if the checker was killed with SIGKILL. */
const watchdogScript = 'read _; kill -s KILL -- "-$1" $(grep -ls "$2" /proc/[0-9]*/environ | cut -d/ -f3)';

/** A shell command in its own process group, so that signals also reach the children of a wrapper script. */
export class Service {
  /** The end of stdout and stderr. */
  output = '';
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

  /** Resolves when the service listens or has crashed, or after `timeoutMs`. */
  async start(timeoutMs: number): Promise<void> {
    const retryUntil = performance.now() + portBusyMsMax;
    for (;;) {
      this.spawn();
      const waitUntil = performance.now() + (hasProcessTable ? timeoutMs : assumedStartMs);
      do await sleep(200);
      while (!this.crash && !this.processes().some(isListening) && performance.now() < waitUntil);
      if (!this.crash) return;
      await sleep(1000);
      if (!/address (already )?in use/i.test(this.output) || performance.now() > retryUntil) return;
      this.kill();
    }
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
    this.output = '';
    const env = { ...process.env, OWN_STORE_SERVICE: this.id };
    const child = spawn('sh', ['-c', this.command], { cwd: this.cwd, env, detached: true });
    const keep = (text: unknown): void => void (this.output = `${this.output}${text}`.slice(-outputCharactersMax));
    child.on('error', keep);
    for (const pipe of [child.stdout, child.stderr]) pipe.setEncoding('utf8').on('data', keep);
    const watchdog = spawn('sh', ['-c', watchdogScript, 'watchdog', String(child.pid), this.id], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.running = { child, watchdog };
  }

  private processes(): number[] {
    return processesWith(`OWN_STORE_SERVICE=${this.id}`);
  }
}
