import { setTimeout as sleep } from 'node:timers/promises';
import { LabError, messageOf } from '../lab-error.js';
import type { ServiceKind, ServiceSpec } from '../topology/store-topology.js';
import { Housekeeping } from './housekeeping.js';
import { ManagedProcess, settledWithin, type ProcessExit } from './managed-process.js';
import type { ProcessStatus } from './process-state.js';
import type { Readiness, ReadinessProbe } from './readiness.js';

export interface SupervisedService extends ProcessStatus {
  readonly spec: ServiceSpec;
}

export interface NamedProcess {
  readonly name: string;
  readonly pid: number;
}

/** A process that was still not ready when the toy store's startup (`waitUntilOpen`) ended. */
export interface MissingProcess {
  readonly name: string;
  readonly why: string;
}

export interface SupervisorOptions {
  readonly specs: readonly ServiceSpec[];
  readonly probe: ReadinessProbe;
  /** Called for every process that exits without having been stopped by the supervisor. */
  readonly onUnexpectedExit?: (name: string, exit: ProcessExit) => void;
  /** Called once for each kind of housekeeping that fails for a process, such as the rotation of its log. */
  readonly onNotice?: ((message: string) => void) | undefined;
}

/** Callers stop before the processes that they call, so that requests in flight can still complete. */
const stopOrder: readonly ServiceKind[] = ['frontend', 'order', 'catalog'];
/** The interval between readiness probes. Each probe takes a little CPU time from the starting process. */
const readyPollMs = 75;
const exitWaitMs = 15_000;
/** How long startup waits for the other processes once a frontend, an order replica and a catalog are ready. */
const laterReadyMs = 10_000;
/**
 * The default time limit of `startAndWait`. It is below the 60 s for which the command line and the lab page wait for a
 * response.
 */
const startLimitMs = 45_000;
/** How long to keep watching a new process that listens but is not ready, in case it exits right after starting. */
const startWatchMs = 1_000;
const logLinesShown = 20;

/**
 * Owns the processes of one store. It never restarts a process automatically: a dead process stays dead until `start`
 * is called. A rejected call throws a {@link LabError} and changes nothing.
 */
export class Supervisor {
  private readonly processes: ReadonlyMap<string, ManagedProcess>;
  private readonly probe: ReadinessProbe;

  constructor({ specs, probe, onUnexpectedExit = () => undefined, onNotice = () => undefined }: SupervisorOptions) {
    this.probe = probe;
    const housekeeping = new Housekeeping(onNotice);
    this.processes = new Map(
      specs.map((spec) => [
        spec.name,
        new ManagedProcess(spec, {
          housekeeping,
          onExit: (exit) => {
            if (!exit.asked) onUnexpectedExit(spec.name, exit);
          },
        }),
      ]),
    );
  }

  services(): readonly SupervisedService[] {
    return [...this.processes.values()].map((managed) => ({ ...managed.status(), spec: managed.spec }));
  }

  start(name: string): NamedProcess {
    return { name, pid: this.find(name).start() };
  }

  /**
   * Starts dead processes, and resolves when each one responds to its readiness probe. A process need not be ready: a
   * replica without a quorum has started successfully. The `start` option is called instead of {@link start}, so that a
   * caller can wrap that method.
   *
   * Rejects with `start-failed` and the last log lines when a process exits, and with `not-ready` when one does not
   * respond within `limitMs` (default 45000). The other processes keep running.
   */
  async startAndWait(
    names: readonly string[],
    { limitMs = startLimitMs, start = (name: string): NamedProcess => this.start(name) } = {},
  ): Promise<readonly NamedProcess[]> {
    const outcomes = await Promise.allSettled(
      names.map(async (name) => {
        const managed = this.find(name);
        // Any response before the start comes from another program on this port, which must not be mistaken for the new
        // process.
        const isPortTaken = managed.status().state === 'dead' && hasResponded(await this.probe(managed.spec));
        const started = start(name);
        await this.waitUntilUp(managed, { limitMs, isPortTaken });
        return started;
      }),
    );
    const started = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
    const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
    if (failures.length === 0) return started;
    const [first] = failures;
    if (names.length === 1 || !(first instanceof LabError)) throw first;
    const lines = [...failures.map(messageOf), ...started.map(({ name, pid }) => `${name} was started (pid ${pid}).`)];
    throw new LabError(first.code, lines.join('\n'), { definite: false, cause: first });
  }

  /**
   * Starts every dead process before its callers. Within a group, the member with the highest priority starts first,
   * because it should become the leader.
   */
  startAll(): readonly NamedProcess[] {
    const lastFirst = stopOrder.flatMap((kind) => this.services().filter(({ spec }) => spec.kind === kind));
    return lastFirst.toReversed().flatMap(({ name, state }) => (state === 'dead' ? this.start(name) : []));
  }

  /** Sends the signal. Resolves once the process has ended, or, when it survives the signal or is paused, after a limited wait. */
  async kill(name: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<NamedProcess> {
    const managed = this.find(name);
    const { state } = managed.status();
    const { pid, exited } = managed.kill(signal);
    // A paused process acts on anything but KILL only after it is resumed.
    if (signal === 'SIGKILL') await exited;
    else if (state !== 'paused') await settledWithin(exited, exitWaitMs);
    return { name, pid };
  }

  pause(name: string): NamedProcess {
    return { name, pid: this.find(name).pause() };
  }

  resume(name: string): NamedProcess {
    return { name, pid: this.find(name).resume() };
  }

  /** Resolves when every named process is ready. Rejects immediately if one of them exits. */
  async waitUntilReady(options: { limitMs: number; names?: readonly string[] }): Promise<void> {
    const names = options.names ?? [...this.processes.keys()];
    const deadline = performance.now() + options.limitMs;
    await Promise.all(names.map((name) => this.waitForOne(this.find(name), { deadline, limitMs: options.limitMs })));
    if (names.some((name) => this.find(name).spec.kind === 'catalog')) await this.waitForSales();
  }

  /**
   * Resolves when the store is open, which means that one process of each kind is ready. An order replica or a catalog
   * is ready only while its group has a leader. The remaining processes get a little more time, and those that are
   * still not ready are returned.
   */
  async waitUntilOpen({ limitMs }: { readonly limitMs: number }): Promise<readonly MissingProcess[]> {
    const deadline = performance.now() + limitMs;
    const missing = new Map<string, unknown>();
    const ready = new Map<string, Promise<void>>();
    for (const [name, managed] of this.processes) {
      missing.set(name, undefined);
      const isReady = this.waitForOne(managed, { deadline, limitMs }).then(() => void missing.delete(name));
      ready.set(name, isReady);
      isReady.catch((error: unknown) => missing.set(name, error));
    }
    // Errors of catalogs and replicas are reported before those of frontends, which only wait for them and do not know
    // the cause.
    for (const kind of stopOrder.toReversed()) {
      const ofKind = [...ready].filter(([name]) => this.find(name).spec.kind === kind).map(([, each]) => each);
      await Promise.any(ofKind).catch((error: AggregateError) => Promise.reject(error.errors[0] as Error));
    }
    await settledWithin(Promise.allSettled(ready.values()), laterReadyMs);
    await this.waitForSales();
    return [...missing].map(([name, error]) => ({
      name,
      why: error instanceof Error ? error.message : `It was not ready ${laterReadyMs / 1000} s after the others.`,
    }));
  }

  /** Stops the frontends, then the order replicas, then the catalogs. Resolves when all have exited. */
  async stopAll(graceMs = 10_000): Promise<void> {
    for (const kind of stopOrder) {
      const ofKind = [...this.processes.values()].filter(({ spec }) => spec.kind === kind);
      // Stop the order replicas one by one, by ascending priority. The preferred leader stops last and so has the whole
      // log, which lets it win the first election after the next start.
      if (kind === 'order') for (const managed of ofKind) await managed.stop(graceMs);
      else await Promise.all(ofKind.map((managed) => managed.stop(graceMs)));
    }
  }

  /** Kills all processes concurrently, without a grace period. */
  async killAll(): Promise<void> {
    await Promise.all([...this.processes.values()].map((managed) => managed.stop(0)));
  }

  /**
   * Waits until the order leader has connected to the catalog. A leader that started before the catalog rejects orders
   * until it retries the connection. The wait is limited, because the leader may be partitioned.
   */
  private async waitForSales(): Promise<void> {
    const replicas = this.services().filter(({ spec, state }) => spec.kind === 'order' && state === 'running');
    for (const deadline = performance.now() + laterReadyMs; performance.now() < deadline;) {
      const responses = await Promise.all(replicas.map(({ spec }) => this.probe(spec)));
      if (!responses.some((response) => response.ready && response.awaitsCatalog === true)) return;
      await sleep(readyPollMs);
    }
  }

  private async waitUntilUp(
    managed: ManagedProcess,
    { limitMs, isPortTaken }: { readonly limitMs: number; readonly isPortTaken: boolean },
  ): Promise<void> {
    const deadline = performance.now() + limitMs;
    let watchEnd: number | undefined;
    while (performance.now() < (watchEnd ?? deadline)) {
      await sleep(readyPollMs);
      const readiness = isPortTaken ? undefined : await this.probe(managed.spec);
      const { state } = managed.status();
      if (state === 'dead') throw endedWhileStarting(managed);
      // Also stop waiting if the user has paused the process, because it then cannot respond to the readiness probe.
      if (state === 'paused' || readiness?.ready === true) return;
      if (readiness?.isListening === true) watchEnd ??= performance.now() + startWatchMs;
    }
    if (watchEnd !== undefined) return;
    const { name, pid } = managed.status();
    const finding = `${name} (pid ${pid}) did not respond within ${limitMs / 1000} s. It is still running.`;
    throw new LabError('not-ready', withLog(finding, managed), { definite: false });
  }

  private async waitForOne(managed: ManagedProcess, limit: { deadline: number; limitMs: number }): Promise<void> {
    const { name } = managed.spec;
    let reason = 'it has not responded yet';
    while (performance.now() < limit.deadline) {
      if (managed.status().state === 'dead') throw endedWhileStarting(managed);
      const response = await this.probe(managed.spec);
      if (response.ready) return;
      reason = response.reason;
      if (response.isDenied === true) {
        const advice = 'A global guard must allow requests to HealthController.';
        throw new LabError('not-ready', `${name} cannot report its readiness: ${reason}. ${advice}`, {
          definite: false,
        });
      }
      await sleep(readyPollMs);
    }
    throw new LabError(
      'not-ready',
      withLog(`${name} was not ready after ${Math.round(limit.limitMs / 1000)} s: ${reason}.`, managed),
      { definite: false },
    );
  }

  private find(name: string): ManagedProcess {
    const managed = this.processes.get(name);
    if (managed === undefined) {
      throw new LabError(
        'unknown-name',
        `There is no process named '${name}'. Names: ${[...this.processes.keys()].join(', ')}`,
      );
    }
    return managed;
  }
}

export function howItEnded(exit: ProcessExit | undefined): string {
  if (exit === undefined) return '';
  return exit.signal === null ? ` with exit code ${exit.code}` : ` by ${exit.signal}`;
}

function hasResponded(readiness: Readiness): boolean {
  return readiness.ready || readiness.isListening === true;
}

function endedWhileStarting(managed: ManagedProcess): LabError {
  const finding = `${managed.spec.name} ended while it was starting${howItEnded(managed.lastExit)}.`;
  return new LabError('start-failed', withLog(finding, managed), { definite: false });
}

function withLog(message: string, managed: ManagedProcess): string {
  const lines = managed.lastLines(logLinesShown);
  if (lines.length === 0) return `${message} It wrote nothing to its log, apart from any readiness checks.`;
  return `${message} Its last log lines:\n${lines.map((line) => `  ${line}`).join('\n')}`;
}
