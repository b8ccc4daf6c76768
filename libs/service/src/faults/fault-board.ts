import { type Fault, type FaultReport, type KillPoint, unreachable } from '@toystore/contracts';

import type { DiskFaults } from './disk-faults.js';

export interface FaultBoardOptions {
  /**
   * The kill points (named places in the code where a `kill` fault can trigger) that this process can reach. Other
   * points cannot be armed.
   */
  readonly points: readonly KillPoint[];
  readonly disk: DiskFaults;
  /** Logs which faults are armed and triggered. All lines must have left the process when `flush` returns. */
  readonly logger: { warn(message: string): void; flush(): void };
  /** Ends the process immediately. The default sends SIGKILL. */
  readonly kill?: () => void;
  /** Blocks the event loop for `ms` milliseconds. The default sleeps synchronously. */
  readonly block?: (ms: number) => void;
}

/** Thrown for a fault that this process does not support. Nothing was armed. */
export class FaultRefusedError extends Error {
  override readonly name = 'FaultRefusedError';
  readonly code = 'FAULT_REFUSED';
  readonly definite = true;
}

/** The delay before a `block` fault stalls the event loop, in ms, so that the fault request gets its response. */
const blockAfterMs = 20;

/**
 * Holds the faults that are armed in a process. Wrappers around the process's I/O interfaces call `pass` whenever they
 * reach a kill point. A process has one board if it was started with fault injection, and none otherwise.
 */
export class FaultBoard {
  private readonly armed = new Map<Fault['kind'], Fault>();
  private readonly passages: Map<KillPoint, number>;
  private passagesLeft = 0;
  private blocks = 0;

  constructor(private readonly options: FaultBoardOptions) {
    this.passages = new Map(options.points.map((point) => [point, 0]));
  }

  /**
   * Arms a fault, and replaces any armed fault of the same kind.
   *
   * @throws `FaultRefusedError` if this process does not have the requested kill point.
   */
  arm(fault: Fault): FaultReport {
    const { disk, logger } = this.options;
    if (fault.kind === 'kill' && !this.passages.has(fault.at)) {
      const points = this.options.points.length === 0 ? 'no points' : `only ${this.options.points.join(', ')}`;
      throw new FaultRefusedError(`This process never reaches the kill point ${fault.at}; it has ${points}.`);
    }
    logger.warn(`FAULT armed: ${JSON.stringify(fault)}`);
    this.armed.set(fault.kind, fault);
    switch (fault.kind) {
      case 'kill':
        this.passagesLeft = fault.hit;
        break;
      case 'block':
        setTimeout(() => this.block(fault.ms), blockAfterMs);
        break;
      case 'lose-unsynced':
        disk.loseUnsynced();
        break;
      case 'disk-full':
        disk.fill(fault.bytes);
        break;
      case 'sync-error':
        disk.failSyncs();
        break;
      case 'slow-sync':
        disk.slowSyncs(fault.ms);
        break;
      default:
        unreachable(fault);
    }
    return this.report();
  }

  /** Disarms all faults. A `block` fault that is already stalling the event loop is not interrupted. */
  clear(): FaultReport {
    this.options.logger.warn('FAULT all cleared');
    this.armed.clear();
    this.options.disk.clear();
    return this.report();
  }

  /** Whether the process will be killed the next time that it reaches `point`. */
  isNext(point: KillPoint): boolean {
    return this.isArmedAt(point) && this.passagesLeft === 1;
  }

  /**
   * Records that the process has reached `point`. If that triggers a `kill` fault, this method logs `what` and does not
   * return.
   */
  pass(point: KillPoint, what = ''): void {
    this.passages.set(point, (this.passages.get(point) ?? 0) + 1);
    if (!this.isArmedAt(point)) return;
    this.passagesLeft -= 1;
    if (this.passagesLeft > 0) return;
    const { logger, kill = killItself } = this.options;
    logger.warn(`FAULT killed at ${point}${what === '' ? '' : `: ${what}`}`);
    logger.flush();
    kill();
  }

  report(): FaultReport {
    const { refusedWrites, failedSyncs, delayedSyncs, unsyncedBytes } = this.options.disk.counts;
    return {
      armed: [...this.armed.values()],
      passages: [...this.passages].map(([point, count]) => ({ point, count })),
      blocks: this.blocks,
      refusedWrites,
      failedSyncs,
      delayedSyncs,
      unsyncedBytes,
    };
  }

  private isArmedAt(point: KillPoint): boolean {
    const armed = this.armed.get('kill');
    return armed?.kind === 'kill' && armed.at === point && this.passagesLeft > 0;
  }

  private block(ms: number): void {
    // The fault may have been cleared during `blockAfterMs`. Do not block the event loop in that case.
    if (!this.armed.delete('block')) return;
    const { logger, block = blockEventLoop } = this.options;
    logger.warn(`FAULT the event loop is blocked for ${ms} ms`);
    logger.flush();
    block(ms);
    this.blocks += 1;
    logger.warn(`FAULT the event loop was blocked for ${ms} ms`);
  }
}

function killItself(): void {
  process.kill(process.pid, 'SIGKILL');
}

// Blocks the event loop by sleeping instead of spinning, to leave the CPU to other processes.
function blockEventLoop(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
