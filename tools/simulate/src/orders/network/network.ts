import type { NetworkConditions } from '@quorumkit/raft/internal/testing';
import type { VirtualProcess } from '../../world/virtual-process.js';
import type { World } from '../../world/world.js';

export const calmLinks: NetworkConditions = {
  delayMinMs: 0.2,
  delayMaxMs: 1.5,
  loss: 0,
  duplication: 0,
  late: 0,
  lateMs: 0,
};

/** Time until a caller knows that its connection is refused or reset. */
export const refusalMs = 0.3;

/** A link in the direction in which connections are opened. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

/**
 * Directed links that drop, duplicate, delay and reorder messages. They can also be partitioned or refuse connections,
 * in one direction or both.
 */
export class Network {
  conditions: NetworkConditions = calmLinks;
  private readonly cuts = new Map<string, number>();
  private readonly refusals = new Map<string, number>();
  private readonly delays = new Map<string, number>();
  private readonly resets = new Set<(link: Link) => void>();

  constructor(readonly world: World) {
    const { recorder, processes } = world;
    const isBarred = (from: string, to: string): boolean => this.isCut(from, to) || this.isRefused(from, to);
    recorder?.watch(() =>
      recorder.links(
        processes.map(({ name }) => name),
        isBarred,
      ),
    );
  }

  cut(from: string, to: string, untilMs = Infinity): void {
    this.cuts.set(`${from}>${to}`, untilMs);
  }

  /** Refuses new connections from `from` to `to` immediately, and resets the open ones. */
  refuse(from: string, to: string, untilMs = Infinity): void {
    this.refusals.set(`${from}>${to}`, untilMs);
    for (const reset of [...this.resets]) reset({ from, to });
  }

  /** Delays all messages between the two sides, in both directions. */
  slowDown(side: readonly string[], others: readonly string[], roundTripMs: number): void {
    for (const one of side)
      for (const other of others)
        this.delays.set(`${one}>${other}`, roundTripMs / 2).set(`${other}>${one}`, roundTripMs / 2);
  }

  isRefused(from: string, to: string): boolean {
    return (this.refusals.get(`${from}>${to}`) ?? -Infinity) > this.world.now;
  }

  /** Registers a listener for resets of a link's open connections. Returns a function that removes it. */
  onReset(reset: (link: Link) => void): () => void {
    this.resets.add(reset);
    return () => this.resets.delete(reset);
  }

  heal(): void {
    this.cuts.clear();
    this.refusals.clear();
    this.delays.clear();
    this.conditions = calmLinks;
  }

  isCut(from: string, to: string): boolean {
    return (this.cuts.get(`${from}>${to}`) ?? -Infinity) > this.world.now;
  }

  /**
   * Returns the delay of one transmission in ms, or undefined if it is lost. A paused process sends after it resumes.
   */
  transmit(from: VirtualProcess, to: string): number | undefined {
    const { prng } = this.world;
    const { delayMinMs, delayMaxMs, loss, late, lateMs } = this.conditions;
    const delay = prng.between(delayMinMs, delayMaxMs) + (prng.chance(late) ? prng.between(0, lateMs) : 0);
    if (this.isCut(from.name, to) || prng.chance(loss)) return undefined;
    return delay + (this.delays.get(`${from.name}>${to}`) ?? 0) + Math.max(0, from.pausedUntil - this.world.now);
  }

  repeats(): boolean {
    return this.world.prng.chance(this.conditions.duplication);
  }
}
