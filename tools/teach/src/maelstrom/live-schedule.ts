import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Prng } from '@quorumkit/raft/testing';
import { calmNetwork, describeFault, OutsideFaults, type TimedFault } from '@quorumkit/raft/internal/testing';
import type { Recording } from '@toystore/demo/recording';
import type { Breach } from '@toystore/simulate/campaign/campaign';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { aimFault } from './aim-fault.js';
import { stalledByIsolation } from './availability.js';
import { Clients } from './clients.js';
import { memoryOfGroups } from './group-memory.js';
import { checkHistory, describeCall, outcomeOf } from './history.js';
import { familiesWithout, planFaults, type FaultFamily, type FaultOptions, type LiveRecipe } from './live-faults.js';
import { markStaleRead } from './marked-recording.js';
import { NodeGroup } from './node-group.js';
import type { NodeProcess, Program } from './node-process.js';
import { hasSucceeded, operationKinds, type OperationKind } from './probe.js';
import type { Fail } from './guarantees.js';
import { ScheduleLogs } from './schedule-logs.js';
import { labelsOf } from './stale-read.js';
import { Warnings, type Warning } from './warnings.js';

export interface LiveOptions extends FaultOptions {
  readonly nodes: number;
  readonly hangSeconds: number;
  readonly memoryMb: number;
  /** The folder for log files. Each test run writes to its own subfolder. */
  readonly logs: string;
}

export interface LiveOutcome {
  readonly seed: number;
  readonly breach: Breach | undefined;
  readonly operations: Record<ReturnType<typeof outcomeOf>, number>;
  readonly succeeded: Record<OperationKind, number>;
  readonly warnings: readonly Warning[];
  /** The folder with the history and each node's stderr. Undefined if it was not kept. */
  readonly logs: string | undefined;
  readonly messages: number;
  /** The faults that were injected before the violation, one per line. */
  readonly faults: readonly string[];
  /** The kinds of fault (partition, pause and so on) that never occurred, whether or not `--faults` names them. */
  readonly faultsNotTried: readonly FaultFamily[];
  /** The last stderr lines of the node that the violation names. */
  readonly stderr: readonly string[];
  readonly recording: Recording;
}

/** The most that the test's clock advances per poll, so that a stalled machine does not look like a hung program. */
const turnMsMax = 100;
const memoryEveryMs = 100;
const keysPerSeed = 1000;

/**
 * One real-time test. It starts the nodes, checks that they serve, applies load under faults, reads every key a last
 * time, and checks again that they serve.
 */
export class LiveSchedule {
  private readonly prng: Prng;
  private readonly group: NodeGroup;
  private readonly clients: Clients;
  private readonly struck: (TimedFault & { readonly recipe: LiveRecipe; readonly line: string })[] = [];
  private readonly warnings = new Warnings();
  private readonly logs: ScheduleLogs;
  private breach: Breach | undefined;
  private suspect: string | undefined;

  constructor(
    program: Program,
    private readonly seed: number,
    private readonly options: LiveOptions,
  ) {
    const { fail } = this;
    const { warn } = this.warnings;
    const nodes = Array.from({ length: options.nodes }, (_unused, offset) => `n${offset}`);
    const logs = (this.logs = new ScheduleLogs(join(options.logs, `seed-${seed}`), nodes, warn));
    this.prng = new Prng(seed);
    const group = (this.group = new NodeGroup(nodes, { program, prng: this.prng.fork(), fail, warn, logs }));
    this.clients = new Clients(nodes, (seed % 1_000_000) * keysPerSeed, {
      clock: group.clock,
      prng: this.prng.fork(),
      send: (packet) => group.send(packet),
      fail,
      warn,
    });
    for (const { name } of this.clients.all) group.listeners.set(name, (packet) => this.clients.receive(packet));
  }

  /** @throws UsageError when the program cannot be started at all. */
  async run(): Promise<LiveOutcome> {
    // The nodes are in process groups of their own, which Ctrl-C does not reach.
    const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
    const close = (): void => this.group.close();
    const leave = (signal: NodeJS.Signals): void => {
      close();
      process.kill(process.pid, signal);
    };
    process.once('exit', close);
    for (const signal of signals) process.once(signal, leave);
    try {
      await this.begin();
      if (this.breach === undefined) await this.injectFault();
      if (this.breach === undefined) await this.recover();
    } finally {
      close();
      process.off('exit', close);
      for (const signal of signals) process.off(signal, leave);
    }
    await Promise.all(this.group.replicas.map(({ drained }) => drained));
    return this.judge();
  }

  private readonly fail: Fail = (promise, detail, node) => {
    if (this.breach !== undefined) return;
    this.breach = { promise, detail, atMs: this.group.clock.now };
    this.suspect = node;
  };

  private async begin(): Promise<void> {
    const { group } = this;
    for (const node of group.replicas) node.start();
    this.watchMemory();
    await this.awaitNodes('did not respond to init', (node) => node.isReady);
    const error = group.replicas[0]?.startError;
    if (error !== undefined) {
      throw new UsageError(
        `The program cannot be started (${error.message}). Name an executable file, or its interpreter first. Nothing was run.`,
      );
    }
    if (this.breach !== undefined) return;
    await this.probe('before any fault');
  }

  /** Checks that every kind of operation succeeds. Each kind has its own deadline. */
  private async probe(when: string): Promise<void> {
    const probe = this.clients.probe();
    if (this.clients.calls.length === 0) this.clients.start();
    for (const kind of operationKinds) {
      const isDone = (): boolean => probe.succeeded.has(kind) || probe.isContradicted;
      await this.awaitClients(`${when}, no ${kind} succeeded`, kind, isDone);
    }
    // This message is provisional. The later linearizability check replaces it with one that lists the operations.
    if (probe.isContradicted) this.fail('Linearizability', `${when}, a client did not find its own write`);
  }

  private async injectFault(): Promise<void> {
    const { group, options } = this;
    const outside = new OutsideFaults(group, calmNetwork);
    this.clients.phase = 'mixed';
    for (const planned of planFaults(this.prng, options.nodes, options)) {
      group.clock.after(planned.atMs, () => {
        const { view, clock } = group;
        const fault = aimFault(planned, view);
        if (fault === undefined) return;
        const leader = view.leader === undefined ? '' : ` (inferred leader: ${view.leader})`;
        this.struck.push({
          atMs: clock.now,
          fault,
          recipe: planned.recipe,
          line: describeFault({ atMs: clock.now, fault }) + leader,
        });
        outside.inject(fault);
        group.recorder.look();
      });
    }
    await this.pass(options.seconds, () => false);
    outside.calmNetwork();
    const [first] = this.struck;
    if (first !== undefined && options.nodes >= 3 && stalledByIsolation(first, this.clients.calls, group.clock.now)) {
      this.warnings.warn(
        'The majority completed no update while one node was isolated. The program does not tolerate that failure, or its elections need a higher --stretch.',
        first.line.trim(),
      );
    }
  }

  private async recover(): Promise<void> {
    const { group, clients } = this;
    group.recorder.note('The faults end.');
    const sentBefore = new Map(group.replicas.map((node) => [node, node.messagesSent]));
    for (const node of group.replicas) {
      node.resume();
      node.start();
    }
    clients.phase = 'last';
    await this.awaitNodes('sent nothing after the faults', (node) => node.messagesSent !== sentBefore.get(node));
    while (clients.unread.size > 0 && this.breach === undefined) {
      const { size } = clients.unread;
      const [key] = clients.unread;
      await this.awaitClients(
        `after the faults, no read of key ${key} succeeded`,
        'read',
        () => clients.unread.size < size,
      );
    }
    await this.probe('after the faults');
  }

  private async awaitNodes(problem: string, isDone: (node: NodeProcess) => boolean): Promise<void> {
    const { hangSeconds } = this.options;
    await this.pass(hangSeconds, () => this.group.replicas.every(isDone));
    const late = this.group.replicas.find((node) => !isDone(node));
    if (late === undefined) return;
    const rest = late.unfinishedLine.slice(0, 200);
    const hint = rest === '' ? '' : `\nIts last output does not end with a newline: ${rest}`;
    this.fail('No Hang', `${late.id} ${problem} within ${hangSeconds} s${hint}`, late.id);
  }

  private async awaitClients(problem: string, kind: OperationKind, isDone: () => boolean): Promise<void> {
    const { hangSeconds } = this.options;
    await this.pass(hangSeconds, isDone);
    if (isDone()) return;
    const mute = this.group.replicas.find((node) => node.messagesSent === 0)?.id;
    if (mute !== undefined)
      return this.fail('No Hang', `${mute} sent nothing after init within ${hangSeconds} s`, mute);
    const attempts = this.clients.calls.filter(({ request }) => request['type'] === kind);
    const last = attempts.slice(-6).map((call) => describeCall(call));
    this.fail('Liveness', [`${problem} within ${hangSeconds} s`, ...last].join('\n'), this.group.leader?.id);
  }

  /** Waits in real time until the condition holds or a guarantee is violated. */
  private async pass(seconds: number, isDone: () => boolean): Promise<void> {
    const { clock, recorder } = this.group;
    const endMs = clock.now + seconds * 1000;
    let last = performance.now();
    while (this.breach === undefined && clock.now < endMs && !isDone()) {
      await sleep(1);
      const now = performance.now();
      clock.runUntil(clock.now + Math.min(now - last, turnMsMax));
      recorder.look();
      last = now;
    }
  }

  private watchMemory(): void {
    const { replicas, clock } = this.group;
    const { memoryMb } = this.options;
    const used = memoryOfGroups(replicas.flatMap(({ pid }) => pid ?? []));
    for (const node of replicas) {
      const mb = Math.round(used.get(node.pid ?? -1) ?? 0);
      if (mb <= memoryMb) continue;
      node.kill();
      this.fail('Bounded Memory', `${node.id} took ${mb} MB, more than ${memoryMb} MB`, node.id);
    }
    clock.after(memoryEveryMs, () => this.watchMemory());
  }

  private judge(): LiveOutcome {
    const { seed } = this;
    const { recorder, replicas } = this.group;
    const { calls, history } = this.clients;
    const checked = checkHistory(history);
    const staleRead = checked?.staleRead;
    const ofHistory = checked && {
      promise: checked.promise,
      detail: checked.detail,
      ...(checked.atMs === undefined ? {} : { atMs: checked.atMs }),
    };
    this.logs.history(calls, staleRead && labelsOf(staleRead));
    // A linearizability violation takes precedence, because it happened before whatever ended the run.
    const breach = ofHistory?.promise === 'Linearizability' ? ofHistory : (this.breach ?? ofHistory);
    // Keep only the start of the violation's text. Its other lines list operations that the diagram already shows.
    const summary = breach?.detail.split(/\n */, staleRead === undefined ? 2 : 1).join(': ') ?? '';
    if (breach !== undefined) recorder.broken(breach.promise, summary, breach.atMs);
    const recording = recorder.finish({ title: `Your program: lin-kv, seed ${seed}`, world: 'live' });
    const operations = { answered: 0, refused: 0, unknown: 0 };
    for (const call of calls) operations[outcomeOf(call)] += 1;
    const succeeded = { write: 0, read: 0, cas: 0 };
    for (const { request } of calls.filter(hasSucceeded)) succeeded[request['type'] as OperationKind] += 1;
    const stderr = replicas.find(({ id }) => id === this.suspect)?.stderr ?? '';
    return {
      seed,
      breach,
      operations,
      succeeded,
      warnings: this.warnings.all,
      logs: this.logs.folder,
      messages: replicas.reduce((sum, node) => sum + node.messagesSent, 0),
      faults: this.struck.filter(({ atMs }) => atMs <= (breach?.atMs ?? Infinity)).map(({ line }) => line),
      faultsNotTried: familiesWithout(this.struck.map(({ recipe }) => recipe)),
      stderr: stderr
        .split('\n')
        .filter(Boolean)
        .slice(-12)
        .map((line) => line.slice(0, 200)),
      recording: staleRead === undefined ? recording : markStaleRead(recording, staleRead),
    };
  }
}
