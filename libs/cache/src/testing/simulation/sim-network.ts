import type { EventQueue } from './event-queue.js';
import type { Prng } from './prng.js';
import type { Scenario } from './scenario.js';
import { type Witness, witnessed, type MessageLabel } from './witness.js';

export type NodeName = 'owner' | `frontend-${number}`;

const usualMs = { min: 1, max: 3 } as const;
const slowMs = { min: 5, max: 50 } as const;

interface Partition {
  readonly since: number;
  readonly until: number;
}

/**
 * A simulated network that loses, delays, duplicates and reorders messages, and partitions links in one or both
 * directions.
 */
export class SimNetwork {
  private readonly partitions = new Map<NodeName, Map<NodeName, Partition>>();
  private readonly pausedUntil = new Map<NodeName, number>();
  private healed = false;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: Prng,
    private readonly scenario: Scenario,
    private readonly witness?: Witness,
  ) {}

  /**
   * Sends a message. `receive` runs when it arrives, and must handle the case that the receiver has crashed in the
   * meantime.
   */
  send(from: NodeName, to: NodeName, label: MessageLabel, receive: () => void): void {
    const arrive = witnessed(this.witness, [from, to, label], receive);
    const { loss, duplication } = this.scenario;
    if (this.cutSince(from, to) !== undefined || (!this.healed && this.random.chance(loss))) return;
    this.runAt(to, this.queue.now + this.delayMs(), arrive);
    if (!this.healed && this.random.chance(duplication)) this.runAt(to, this.queue.now + this.delayOfCopyMs(), arrive);
  }

  cut(from: NodeName, to: NodeName, forMs: number): void {
    const partitions = this.partitions.get(from) ?? new Map<NodeName, Partition>();
    const { now } = this.queue;
    this.partitions.set(from, partitions.set(to, { since: this.cutSince(from, to) ?? now, until: now + forMs }));
  }

  /**
   * Returns the time at which the current partition of this link began, or undefined if the link is up. No message sent
   * since then arrives.
   */
  cutSince(from: NodeName, to: NodeName): number | undefined {
    const partition = this.partitions.get(from)?.get(to);
    return partition === undefined || partition.until <= this.queue.now ? undefined : partition.since;
  }

  /** The maximum delay of a message, except for late duplicates. */
  get delayMaxMs(): number {
    return this.scenario.slowMessages > 0 ? slowMs.max : usualMs.max;
  }

  /** Pauses a process. Messages and timers that become due are held back until it resumes. */
  pause(node: NodeName, forMs: number): void {
    this.pausedUntil.set(node, this.queue.now + forMs);
  }

  isPaused(node: NodeName): boolean {
    return (this.pausedUntil.get(node) ?? 0) > this.queue.now;
  }

  /** Ends all faults. From now on, every message arrives with a normal delay. */
  heal(): void {
    this.healed = true;
    this.partitions.clear();
    this.pausedUntil.clear();
  }

  /** Runs a step of a node at the given time, or when the node resumes if it is paused then. */
  runAt(node: NodeName, at: number, happen: () => void): void {
    this.queue.schedule(at, () => {
      const until = this.pausedUntil.get(node) ?? 0;
      if (until > this.queue.now) this.runAt(node, until, happen);
      else happen();
    });
  }

  private delayMs(): number {
    const slow = !this.healed && this.random.chance(this.scenario.slowMessages);
    const { min, max } = slow ? slowMs : usualMs;
    return this.random.integer(min, max);
  }

  private delayOfCopyMs(): number {
    const { lateCopies, leaseMs } = this.scenario;
    return this.random.chance(lateCopies) ? this.random.integer(leaseMs, 3 * leaseMs) : this.delayMs();
  }
}
