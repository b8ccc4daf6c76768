import { type Attempt, type CallOptions, type Leader, NoLeaderError } from '@quorumkit/leader';
import type { OrderResult, OrderToPlace, PlaceOrderResult } from '@toystore/contracts';
import type { OrderGroup, OrderReplica } from '../orders/order-group.js';

/** A replica's reaction to one request: a response to return, or an error to throw. */
export type Reaction<T> = T | Error;

export interface Script {
  readonly placements?: readonly Reaction<PlaceOrderResult>[];
  readonly lookups?: readonly Reaction<OrderResult>[];
}

/**
 * A fake order group whose leader follows a script, with one reaction per attempt.
 *
 * It implements the contract of `LeaderDirectory.call`, and treats the end of the script as the deadline. A `final`
 * failure is rethrown. At the deadline it throws the last indeterminate failure if there was one, and otherwise
 * `NoLeaderError`.
 */
export class ScriptedOrderGroup implements OrderGroup {
  readonly leader: Leader = { id: 'order-3', url: 'http://order-3', term: 7 };
  readonly placements: OrderToPlace[] = [];
  readonly lookups: number[] = [];
  private placementScript: Reaction<PlaceOrderResult>[] = [];
  private lookupScript: Reaction<OrderResult>[] = [];

  constructor(script: Script = {}) {
    this.play(script);
  }

  play({ placements = [], lookups = [] }: Script): void {
    this.placementScript = [...placements];
    this.lookupScript = [...lookups];
    for (const record of [this.placements, this.lookups]) record.length = 0;
  }

  async call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options: CallOptions = {}): Promise<T> {
    const deadline = options.deadline ?? performance.now() + 5000;
    let indeterminate: { readonly error: unknown } | undefined;
    for (let number = 1; this.placementScript.length + this.lookupScript.length > 0; number++) {
      try {
        return await fn(this.leader, {
          deadline,
          number,
          indeterminateBefore: indeterminate !== undefined,
          signal: new AbortController().signal,
        });
      } catch (error) {
        const kind = options.classify?.(error) ?? 'final';
        if (kind === 'final' || (kind === 'indeterminate' && options.retryIndeterminate !== true)) throw error;
        if (kind === 'indeterminate') indeterminate = { error };
      }
    }
    throw indeterminate?.error ?? new NoLeaderError('orders', 0);
  }

  replica(): OrderReplica {
    return {
      placeOrder: async (order) => {
        this.placements.push(order);
        return react(this.placementScript);
      },
      getOrder: async (number) => {
        this.lookups.push(number);
        return react(this.lookupScript);
      },
    };
  }
}

function react<T>(script: Reaction<T>[]): T {
  const reaction = script.shift();
  if (reaction === undefined) throw new Error('The script has no reaction left.');
  if (reaction instanceof Error) throw reaction;
  return reaction;
}
