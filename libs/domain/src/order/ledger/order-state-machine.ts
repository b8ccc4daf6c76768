import { type CommittedEntry, ReplicatedStateMachine, type SnapshotParts, type StateMachine } from '@quorumkit/leader';
import { logVersionFor, logVersionMax } from '@toystore/contracts';
import { type Observable, Subject } from 'rxjs';
import type { OrderCommand, OrderCommandResult, SettledOrder } from './order-command.js';
import { OrderLedger } from './order-ledger.js';

/** A change to the applied state. Changes are emitted in log order. */
export type LedgerChange =
  | ({ readonly kind: 'settled' } & SettledOrder)
  /** A snapshot replaced the state, so any order may have been added or received its outcome. */
  | { readonly kind: 'restored' };

/** The order ledger as the state machine of the group `orders`, with an observable of its changes. */
@ReplicatedStateMachine('orders')
export class OrderStateMachine implements StateMachine<OrderCommand, OrderCommandResult> {
  readonly ledger = new OrderLedger();
  readonly commands: number = logVersionMax;
  /** @internal */
  readonly quorumkitCommandsFor = logVersionFor;
  private readonly changes = new Subject<LedgerChange>();

  /**
   * Emits synchronously when an entry is applied or a snapshot is restored. Subscribers must return quickly and must
   * not throw.
   */
  get changes$(): Observable<LedgerChange> {
    return this.changes;
  }

  apply({ index, time, command }: CommittedEntry<OrderCommand>): OrderCommandResult {
    const { result, settled } = this.ledger.apply({ index, time, command });
    for (const each of settled) this.changes.next({ kind: 'settled', ...each });
    return result;
  }

  snapshot(parts?: SnapshotParts): unknown {
    return this.ledger.snapshot(parts);
  }

  restore(snapshot: unknown, parts?: SnapshotParts): void {
    this.ledger.restore(snapshot, parts);
    this.changes.next({ kind: 'restored' });
  }

  digest(): string {
    return this.ledger.hash;
  }
}
