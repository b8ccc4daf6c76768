import type { CacheKey } from '../core/cache-key.js';
import { sessionOf } from '../core/lease.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { LeaderTakesNoPartError } from './instance-group.js';
import type { InstanceConfig } from './instance-options.js';
import { retryPauseMs, type LeaderCalls } from './leader-calls.js';
import { bounded, keysPerChangeMax, type Call, type OpenChange } from './messages.js';

/** Why no leader has confirmed something within `waitMs`; undefined when one has. */
export type Failure = Error | undefined;

/** Brings an instance's changes to the leader, and keeps those that none has confirmed until one has. */
export class ChangeReports {
  private owed = new Set<CacheKey>();
  private sending: { readonly keys: readonly CacheKey[]; readonly failure: Promise<Failure> } | undefined;
  private next: Promise<Failure> | undefined;

  constructor(
    private readonly runtime: CacheRuntime,
    private readonly leader: LeaderCalls,
    private readonly config: InstanceConfig,
  ) {}

  get owedKeys(): readonly CacheKey[] {
    return [...(this.sending?.keys ?? []), ...this.owed];
  }

  get reachesLeader(): boolean {
    return this.leader.outage === undefined;
  }

  /** One attempt. True: the change is noted, and with `ms` every other holder of a lease but `peers` holds its keys off. */
  async sendAhead(change: OpenChange, ms: number | undefined, peers: readonly string[]): Promise<boolean> {
    const session = sessionOf(this.runtime.state.lease);
    const call: Call = ms === undefined ? { kind: 'note', change } : { kind: 'hold-off', change, ms, session, peers };
    return (await this.leader.ask(call, this.config.waitMs)).kind === 'done';
  }

  note(change: OpenChange): Promise<Failure> {
    return this.insist({ kind: 'note', change });
  }

  /** To be called when this cache has dropped the keys. The leader leaves `peers` to the caller. */
  async tell(keys: readonly CacheKey[], ended: readonly string[], peers: readonly string[] = []): Promise<Failure> {
    const session = sessionOf(this.runtime.state.lease);
    const failure = await this.insist({ kind: 'tell', keys, ended, session, peers });
    if (failure !== undefined) this.owe(keys);
    return failure;
  }

  owe(keys: readonly CacheKey[]): void {
    for (const key of keys) this.owed.add(key);
    if (this.owed.size > keysPerChangeMax) this.owed = new Set(bounded(this.owed));
  }

  /** Tells all that is owed now. One message is under way at a time, and what is added meanwhile shares the next. */
  async tellOwed(): Promise<Failure> {
    if (this.owed.size === 0) return this.sending?.failure;
    return (this.next ??= this.sendNext());
  }

  /** Whether the application goes on as if the leader had answered. */
  tolerates(failure: Error): boolean {
    return this.config.withoutLeader === 'proceed' || this.isFirstDeployment(failure);
  }

  private async sendNext(): Promise<Failure> {
    await this.sending?.failure;
    const keys = [...this.owed];
    this.owed.clear();
    this.next = undefined;
    const failure = this.tell(keys, []).finally(() => (this.sending = undefined));
    this.sending = { keys, failure };
    return failure;
  }

  /** Waiting for a lease and going on would not do: an instance cannot see whether there is a leader that it does not reach. */
  private async insist(call: Call): Promise<Failure> {
    const { scheduler } = this.runtime;
    const { outage } = this.leader;
    // Who goes on anyway waits once for an outage, and not for each change in it.
    const from = outage !== undefined && this.config.withoutLeader === 'proceed' ? outage.since : scheduler.now();
    const leftMs = () => Math.ceil(from + this.config.waitMs - scheduler.now());
    if (outage !== undefined && leftMs() <= 0) return outage.cause;
    for (;;) {
      const outcome = await this.leader.ask(call, Math.max(retryPauseMs, leftMs()));
      if (outcome.kind !== 'unanswered') return undefined;
      if (leftMs() <= retryPauseMs || this.isFirstDeployment(outcome.cause)) return outcome.cause;
      await this.leader.pause(retryPauseMs);
    }
  }

  /** No instance serves while some do not even tell, so there is nobody to tell. */
  private isFirstDeployment(failure: Error): boolean {
    return !this.config.serve && failure instanceof LeaderTakesNoPartError;
  }
}
