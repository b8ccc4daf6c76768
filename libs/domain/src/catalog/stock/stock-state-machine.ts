import { createHash } from 'node:crypto';
import { ReplicatedStateMachine, type CommittedEntry, type StateMachine } from '@quorumkit/leader';
import { logVersionFor, logVersionMax } from '@toystore/contracts';
import { type Observable, Subject } from 'rxjs';
import type { StockCommand, StockResult } from './stock-command.js';
import { StockLedger } from './stock-ledger.js';

/** Adapts `StockLedger` as the replicated state machine of the `catalog` replication group. */
@ReplicatedStateMachine('catalog')
export class StockStateMachine implements StateMachine<StockCommand, StockResult> {
  readonly ledger = new StockLedger();
  readonly commands: number = logVersionMax;
  /** @internal */
  readonly quorumkitCommandsFor = logVersionFor;
  private readonly changes = new Subject<void>();
  private cachedDigest: string | undefined;

  /**
   * Emits synchronously when an entry is applied or a snapshot is restored. Subscribers must return quickly and must
   * not throw.
   */
  get changes$(): Observable<void> {
    return this.changes;
  }

  apply({ index, term, command }: CommittedEntry<StockCommand>): StockResult {
    this.cachedDigest = undefined;
    const result = this.ledger.apply({ index, term, command });
    this.changes.next();
    return result;
  }

  snapshot(): unknown {
    return this.ledger.snapshot();
  }

  restore(snapshot: unknown): void {
    this.cachedDigest = undefined;
    this.ledger.restore(snapshot);
    this.changes.next();
  }

  /**
   * Hashes the whole state, which takes tens of milliseconds with thousands of toys. The result is cached, because
   * every status response contains it, and clients poll the status while they search for a leader.
   *
   * The costs of sales and the settings are excluded, because equal replicas differ in them after one has restored a
   * snapshot that lacks them.
   */
  digest(): string {
    if (this.cachedDigest !== undefined) return this.cachedDigest;
    const { openCosts: _openCosts, settings: _settings, ...state } = this.ledger.snapshot();
    this.cachedDigest = createHash('sha256').update(JSON.stringify(state)).digest('hex').slice(0, 16);
    return this.cachedDigest;
  }
}
