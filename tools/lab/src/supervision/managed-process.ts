import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { LabError, messageOf } from '../lab-error.js';
import type { ServiceSpec } from '../topology/store-topology.js';
import type { Housekeeping } from './housekeeping.js';
import { PauseWatch } from './pause-watch.js';
import { forgetPid, writePidFile } from './pid-file.js';
import { decideAction, type ProcessStatus, type ProcessState } from './process-state.js';
import { requirePausing, sendSignal } from './send-signal.js';
import { ServiceLog, serviceLogPath } from './service-log.js';

export const orphanGuard = new URL('../../preload/orphan-guard.mjs', import.meta.url).href;

/** The interval at which a log file is checked for its size and for having been deleted, in ms. */
const logWatchMs = 1_000;

export interface ProcessExit {
  readonly pid: number;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Whether the lab itself stopped or killed the process. */
  readonly asked: boolean;
}

interface Run {
  readonly child: ChildProcess;
  readonly pid: number;
  readonly log: ServiceLog;
  readonly logWatch: NodeJS.Timeout;
  readonly exited: Promise<ProcessExit>;
  asked: boolean;
  watch: PauseWatch | undefined;
}

/**
 * One process of the store. It is started, paused, resumed and stopped only through this object, which therefore knows
 * its state.
 */
export class ManagedProcess {
  private run: Run | undefined;
  private state: ProcessState = 'dead';
  private exit: ProcessExit | undefined;
  private log: ServiceLog | undefined;

  constructor(
    readonly spec: ServiceSpec,
    private readonly options: {
      housekeeping: Housekeeping;
      onExit: (exit: ProcessExit) => void;
    },
  ) {}

  status(): ProcessStatus {
    return { name: this.spec.name, state: this.state, pid: this.run?.pid ?? null };
  }

  get lastExit(): ProcessExit | undefined {
    return this.exit;
  }

  /** The last lines that the current or latest run wrote. */
  lastLines(linesMax: number): readonly string[] {
    try {
      return this.log?.lastLines(linesMax) ?? [];
    } catch (error) {
      return [`(The log cannot be read: ${messageOf(error)})`];
    }
  }

  /** Spawns the process and returns its pid, without waiting for it to be ready. */
  start(): number {
    const next = decideAction('start', this.status());
    const { name, dataDir } = this.spec;
    const log = new ServiceLog(dataDir);
    let spawned: { child: ChildProcess; pid: number };
    try {
      spawned = this.spawn(log);
    } catch (error) {
      log.close();
      throw error;
    }
    const { child, pid } = spawned;
    const exited = new Promise<ProcessExit>((resolve) => {
      child.once('exit', (code, signal) => resolve(this.ended(run, { pid, code, signal, asked: run.asked })));
    });
    const logWatch = setInterval(() => this.maintain(log), logWatchMs).unref();
    const run: Run = { child, pid, log, logWatch, exited, asked: false, watch: undefined };
    this.run = run;
    this.log = log;
    this.state = next;
    this.options.housekeeping.run(`The pid file of ${name} cannot be written in ${dataDir}`, () =>
      writePidFile(dataDir, pid),
    );
    return pid;
  }

  /** Sends SIGSTOP, and starts a watchdog that resumes the process if the lab dies. */
  pause(): number {
    requirePausing();
    const next = decideAction('pause', this.status());
    const run = this.running();
    run.watch = new PauseWatch(run.pid);
    this.deliver(run, 'SIGSTOP');
    this.state = next;
    return run.pid;
  }

  resume(): number {
    requirePausing();
    const next = decideAction('resume', this.status());
    const run = this.running();
    this.endWatch(run);
    this.deliver(run, 'SIGCONT');
    this.state = next;
    return run.pid;
  }

  /**
   * Sends `signal`, and returns the pid and a promise of the exit. For a signal other than KILL, the promise may never
   * resolve.
   */
  kill(signal: NodeJS.Signals): { pid: number; exited: Promise<ProcessExit> } {
    decideAction('kill', this.status());
    const run = this.running();
    this.deliver(run, signal);
    run.asked = true;
    return { pid: run.pid, exited: run.exited };
  }

  /**
   * Stops the process if it is running. Sends SIGTERM, resumes the process if it is paused, and sends SIGKILL after
   * `graceMs`.
   */
  async stop(graceMs: number): Promise<void> {
    const run = this.run;
    if (run === undefined) return;
    run.asked = true;
    sendSignal(run.child, 'SIGTERM');
    if (this.state === 'paused') run.child.kill('SIGCONT');
    if (await settledWithin(run.exited, graceMs)) return;
    run.child.kill('SIGKILL');
    await run.exited;
  }

  private spawn(log: ServiceLog): { child: ChildProcess; pid: number } {
    const output = log.openForAppending();
    let child: ChildProcess;
    let spawnFailure: unknown;
    try {
      child = spawn(process.execPath, [`--import=${orphanGuard}`, fileOf(this.spec.entry)], {
        // A local store has no load balancer that needs a shutdown delay. A delay that the user sets takes precedence.
        env: { SHUTDOWN_DELAY_MS: '0', ...process.env, ...this.spec.env },
        stdio: ['ignore', output, output, 'ipc'],
        // A process group of its own: Ctrl-C reaches the lab alone, which then stops the processes in order.
        // On Windows, a detached process has no console, and it outlives a killed lab long enough to shut down.
        detached: true,
        windowsHide: true,
      });
    } finally {
      closeSync(output);
    }
    child.on('error', (error) => (spawnFailure = error));
    if (child.pid === undefined) {
      throw new LabError(
        'start-failed',
        `${this.spec.name} could not be started. Its log: ${serviceLogPath(this.spec.dataDir)}`,
        { cause: spawnFailure },
      );
    }
    return { child, pid: child.pid };
  }

  private maintain(log: ServiceLog): void {
    this.forward(log);
    this.options.housekeeping.run(`${serviceLogPath(this.spec.dataDir)} cannot be rotated`, () => log.rotate());
  }

  private forward(log: ServiceLog): void {
    this.options.housekeeping.run(`Logging cannot resume in ${serviceLogPath(this.spec.dataDir)}`, () => log.forward());
  }

  private running(): Run {
    if (this.run === undefined) throw new LabError('already-dead', `${this.spec.name} is dead.`);
    return this.run;
  }

  private deliver(run: Run, signal: NodeJS.Signals): void {
    // Sending fails if the process has just exited and its exit event has not been delivered yet.
    if (!sendSignal(run.child, signal)) {
      throw new LabError(
        'signal-failed',
        `${signal} did not reach ${this.spec.name} (pid ${run.pid}): the process has already exited.`,
      );
    }
  }

  private endWatch(run: Run): void {
    run.watch?.end();
    run.watch = undefined;
  }

  private ended(run: Run, exit: ProcessExit): ProcessExit {
    const { name, dataDir } = this.spec;
    const { housekeeping } = this.options;
    this.endWatch(run);
    clearInterval(run.logWatch);
    this.forward(run.log);
    housekeeping.run(`${serviceLogPath(dataDir)} cannot be closed`, () => run.log.close());
    housekeeping.run(`The pid file of ${name} cannot be removed from ${dataDir}`, () => forgetPid(dataDir));
    this.run = undefined;
    this.state = 'dead';
    this.exit = exit;
    this.options.onExit(exit);
    return exit;
  }
}

function fileOf(entry: string): string {
  return entry.startsWith('file:') ? fileURLToPath(entry) : entry;
}

/** Returns whether `promise` settled within `limitMs`. The timer is always cleared. */
export async function settledWithin(promise: Promise<unknown>, limitMs: number): Promise<boolean> {
  const { promise: late, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), limitMs);
  try {
    return await Promise.race([promise.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}
