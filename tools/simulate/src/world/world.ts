import { EventQueue, type Scheduled } from '@quorumkit/raft/internal/testing';
import type { Recorder } from '../recording/recorder.js';
import { Prng } from './prng.js';
import { realTime } from './virtual-globals.js';
import { type Cancel, VirtualProcess } from './virtual-process.js';

interface WorldOptions {
  readonly keepTrace: boolean;
  readonly recorder?: Recorder | undefined;
}

interface Event extends Scheduled {
  readonly label: string;
  readonly run: () => void;
  /** The process in which the event runs. Undefined for an event of the simulator itself, which no kill cancels. */
  readonly process: VirtualProcess | undefined;
  readonly incarnation: number;
  at: number;
  sequence: number;
  cancelled: boolean;
  /** Whether the event became due while its process was paused. */
  isHeldBack: boolean;
}

/** A violated guarantee, or an error that no injected fault explains. */
export class Violation<Rule extends string = string> extends Error {
  override readonly name = 'Violation';

  constructor(
    readonly rule: Rule,
    what: string,
    /** Virtual ms since the simulation began. */
    readonly atMs: number,
  ) {
    super(`at ${atMs.toFixed(1)} ms: ${what}`);
  }
}

/**
 * Runs events on virtual time, one at a time and each in one process. All promise callbacks run before the next event,
 * so they belong to the same process. Processes interact only through events, so the current process is always known.
 */
export class World<Rule extends string = string> {
  readonly prng: Prng;
  readonly recorder: Recorder | undefined;
  now = 0;
  /** The process whose code runs now. */
  current: VirtualProcess | undefined;
  readonly processes: VirtualProcess[] = [];
  readonly violations: Violation<Rule | 'No Crash'>[] = [];
  events = 0;
  private readonly queue = new EventQueue<Event>();
  private sequence = 0;
  private traceHash = 0x811c9dc5;
  /** The text of the simulation's event trace. It is kept only with `keepTrace`, as when a seed is replayed. */
  private readonly lines: string[] | undefined;

  constructor(seed: number, { keepTrace, recorder }: WorldOptions = { keepTrace: false }) {
    this.prng = new Prng(seed);
    this.lines = keepTrace ? [] : undefined;
    this.recorder = recorder;
    if (recorder === undefined) return;
    recorder.now = () => this.now;
    recorder.watch(() => {
      for (const { name, isAlive, isPaused } of this.processes) {
        recorder.process(name, isAlive ? (isPaused ? 'paused' : 'running') : 'dead');
      }
    });
  }

  addProcess(name: string): VirtualProcess {
    const process = new VirtualProcess(name, this, this.prng.integer(1, 2 ** 31));
    this.processes.push(process);
    return process;
  }

  schedule(at: number, label: string, run: () => void, process?: VirtualProcess): Cancel {
    const incarnation = process?.incarnation ?? 0;
    if (process !== undefined && !process.isAlive) return () => undefined;
    const event: Event = {
      at,
      sequence: this.sequence++,
      label,
      run,
      process,
      incarnation,
      cancelled: false,
      isHeldBack: false,
    };
    this.queue.push(event);
    return () => {
      event.cancelled = true;
    };
  }

  /** Adds a line to the hash of the simulation's trace. The line must be the same in every run of a seed. */
  trace(text: string): void {
    const line = `${this.now.toFixed(3)} ${text}`;
    for (let offset = 0; offset < line.length; offset++) {
      this.traceHash = Math.imul(this.traceHash ^ line.charCodeAt(offset), 0x01000193);
    }
    this.lines?.push(line);
  }

  /** Adds a trace line for people to read. It is not hashed, and `describe` runs only if the trace text is kept. */
  note(describe: () => string): void {
    this.lines?.push(`${this.now.toFixed(3)} ${describe()}`);
  }

  get traceDigest(): string {
    return (this.traceHash >>> 0).toString(16).padStart(8, '0');
  }

  get traceLines(): readonly string[] {
    return this.lines ?? [];
  }

  violate(rule: Rule | 'No Crash', what: string): void {
    this.trace(`VIOLATION of ${rule}: ${what}`);
    this.violations.push(new Violation(rule, what, this.now));
  }

  /** Runs until `end`, until `isDone` returns true, or until a guarantee is violated. */
  async runUntil(end: number, isDone: () => boolean = () => false): Promise<boolean> {
    while (this.violations.length === 0 && !isDone()) {
      const next = this.queue.peek();
      if (next === undefined || next.at > end) {
        this.now = Math.max(this.now, end);
        return isDone();
      }
      this.queue.pop();
      const settled = this.execute(next);
      if (settled !== undefined) await settled;
      this.recorder?.look();
    }
    return isDone();
  }

  /** Ends a pause early. The overdue events run now, before any later ones. */
  resume(process: VirtualProcess): void {
    if (process.pausedUntil <= this.now) return;
    process.pausedUntil = this.now;
    for (const event of this.queue.remove((each) => each.process === process && each.isHeldBack)) {
      event.at = this.now;
      event.isHeldBack = false;
      this.queue.push(event);
    }
  }

  /** Runs one event. Returns a promise if the event's promise callbacks must be awaited, and otherwise undefined. */
  private execute(event: Event): Promise<void> | undefined {
    const { process } = event;
    if (event.cancelled) return undefined;
    if (process !== undefined) {
      if (process.incarnation !== event.incarnation) return undefined;
      if (process.pausedUntil > event.at) {
        // Postpone the event until the pause ends. Reuse the same object, because its creator may still cancel it.
        event.at = process.pausedUntil;
        event.sequence = this.sequence++;
        event.isHeldBack = true;
        this.queue.push(event);
        return undefined;
      }
    }
    this.now = Math.max(this.now, event.at);
    this.events += 1;
    this.current = process;
    try {
      event.run();
    } catch (error) {
      this.violate(
        'No Crash',
        `${process?.name ?? 'the world'} threw: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
      );
    }
    // Events outside any process only schedule other events. They resolve no promises, so there is nothing to await.
    if (process === undefined) return undefined;
    // Wait for one turn of the real event loop, after which all pending promise callbacks have run.
    return new Promise<void>((resolve) => {
      realTime.setImmediate(() => {
        this.current = undefined;
        resolve();
      });
    });
  }
}
