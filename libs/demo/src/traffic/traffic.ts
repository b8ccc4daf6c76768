import { setTimeout as sleep } from 'node:timers/promises';
import {
  LabError,
  type TrafficCheck,
  type TrafficMark,
  type TrafficView,
  type TrafficSettings,
} from '@toystore/contracts';
import { type AcknowledgedOrder, Shopping } from './shopping.js';
import { ShoppingRecord } from './shopping-record.js';

export interface TrafficPorts {
  readonly urls: readonly string[];
  /** Creates a check that verifies each order once, while more are being placed. */
  readonly runningCheck: () => { look(acknowledged: readonly AcknowledgedOrder[]): Promise<TrafficCheck> };
  /**
   * Checks all orders and every invariant once the store is idle. If it cannot finish, it resolves to a check of the kind
   * `running`, which includes the `earlier` findings. Never rejects.
   */
  readonly checkAll: (
    acknowledged: readonly AcknowledgedOrder[],
    earlier: TrafficCheck | null,
  ) => Promise<TrafficCheck>;
  /** Finds the leader of the order replicas. */
  readonly whoLeads: () => Promise<{ readonly name: string; readonly term: number } | undefined>;
}

const leaderPollMs = 100;
const checkEveryMs = 1_500;

/** Runs simulated shoppers against a local store, records their results and verifies their orders. */
export class Traffic {
  private shopping: Shopping | undefined;
  private isBusy = false;
  private runningCheck: TrafficCheck | null = null;
  private finalCheck: TrafficCheck | null = null;
  private ended: Promise<void> = Promise.resolve();

  constructor(private readonly ports: TrafficPorts) {}

  /** Starts the shoppers, which stop after the requested duration. Throws if shoppers are already running. */
  start(settings: TrafficSettings): void {
    if (this.isBusy)
      throw new LabError('already-running', 'Shoppers are already running. Stop them first. Nothing was changed.');
    this.isBusy = true;
    this.runningCheck = this.finalCheck = null;
    this.shopping = new Shopping(this.ports.urls, settings);
    this.ended = this.accompany(this.shopping);
  }

  /** Stops the shoppers, and resolves when all their orders have been checked. */
  async stop(): Promise<TrafficView> {
    this.shopping?.close();
    await this.ended;
    return this.view();
  }

  /** Stops the shoppers, and checks their orders and every invariant now, even if they have been checked before. */
  async checkAgain(): Promise<TrafficCheck> {
    await this.stop();
    const { shopping } = this;
    const earlier = this.finalCheck?.ok === false ? this.finalCheck : this.runningCheck;
    const check = await this.ports.checkAll(shopping?.acknowledged ?? [], earlier);
    if (shopping !== undefined && shopping === this.shopping) this.finalCheck = check;
    return check;
  }

  /** Aborts the requests in flight and skips the remaining checks. Call this when the store is stopping. */
  async abandon(): Promise<void> {
    this.shopping?.abandon();
    await this.shopping?.finished;
  }

  view(): TrafficView {
    const nowMs = performance.now();
    const { shopping } = this;
    return {
      state: !this.isBusy ? 'idle' : shopping?.isOpen === true ? 'shopping' : 'leaving',
      wish: shopping?.wish ?? null,
      remainingMs: shopping?.remainingMs ?? 0,
      ...(shopping?.record ?? new ShoppingRecord(nowMs)).view(nowMs),
      check: this.finalCheck ?? this.runningCheck,
    };
  }

  /** Performs an action such as killing a process, and marks it on the traffic chart if shoppers are running. */
  async noted<T>(kind: TrafficMark['kind'], action: () => T | Promise<T>, text: (result: T) => string): Promise<T> {
    const fromMs = performance.now();
    const result = await action();
    this.shopping?.record.note({ kind, text: text(result), fromMs, doneMs: performance.now() });
    return result;
  }

  /** Marks an event that the user did not trigger, such as an election, on the traffic chart. */
  note(kind: TrafficMark['kind'], text: string): void {
    const nowMs = performance.now();
    this.shopping?.record.note({ kind, text, fromMs: nowMs, doneMs: nowMs });
  }

  private async accompany(shopping: Shopping): Promise<void> {
    await Promise.all([shopping.finished, this.watchLeader(shopping), this.checkMeanwhile(shopping)]);
    if (!shopping.isAbandoned) this.finalCheck = await this.ports.checkAll(shopping.acknowledged, this.runningCheck);
    this.isBusy = false;
  }

  private async watchLeader(shopping: Shopping): Promise<void> {
    let before = await this.ports.whoLeads();
    while (shopping.isOpen) {
      await sleep(leaderPollMs);
      const now = await this.ports.whoLeads();
      if (now === undefined) continue;
      if (before !== undefined && now.term > before.term) this.note('election', `${now.name} leads`);
      before = now;
    }
  }

  private async checkMeanwhile(shopping: Shopping): Promise<void> {
    const check = this.ports.runningCheck();
    while (shopping.isOpen) {
      await sleep(Math.min(checkEveryMs, shopping.remainingMs));
      this.runningCheck = await check.look(shopping.acknowledged);
    }
  }
}
