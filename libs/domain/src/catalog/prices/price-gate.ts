import { Injectable } from '@nestjs/common';
import {
  type Election,
  InjectElection,
  InjectReplicatedLog,
  type Outcome,
  type ProposeOptions,
  type ReplicatedLog,
} from '@quorumkit/leader';
import type { StockCommand, StockResult } from '../stock/stock-command.js';

type Proposal = Promise<Outcome<StockResult>>;
type Change = { readonly command: StockCommand } & Pick<ProposeOptions, 'needs'>;

/** An entry that changes nothing in any release. Once it is applied, so is every earlier entry. */
const barrier: StockCommand = { kind: 'restock', names: [], level: 0 };

/**
 * Orders the entries that change prices and those that depend on prices. The leader compares an order's limit with the
 * applied price before it proposes the sale, so no change may be in between:
 *
 * 1. The leader proposes a price of 99. The entry is not applied yet, and its proposal may even have timed out.
 * 2. An order that accepts 47 is compared with the applied price of 47, and is proposed.
 * 3. The log applies both entries, and sells the order at 99.
 *
 * After each change, and in each new term, the first such sale therefore waits for a barrier entry. Later changes wait
 * until that sale is proposed, so that they cannot delay it indefinitely.
 */
@Injectable()
export class PriceGate {
  /** The term in which this leader has applied a barrier, unless it has proposed a change since. */
  private settledTerm: number | undefined;
  /** Resolves when every earlier caller has made its proposal, or has failed. */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    @InjectElection('catalog') private readonly election: Election,
  ) {}

  /** Proposes a command that may change a price, or add or remove a toy. Every such command must pass this gate. */
  proposeChange(command: StockCommand, options: ProposeOptions): Proposal {
    return this.inTurn(async () => ({ proposal: this.change(command, options) }));
  }

  /** Calls `propose` when the applied prices are those at which its entry will be applied. It must not wait first. */
  atSettledPrices(propose: () => Proposal): Proposal {
    return this.inTurn(async () => {
      while (!this.isSettled()) this.settledTerm = (await this.log.propose(barrier)).term;
      return { proposal: propose() };
    });
  }

  /**
   * Proposes a change that depends on which toys exist. It calls `decide` when every earlier change is applied.
   *
   * @param deadline - The deadline of the wait and of the proposal, as for `ReplicatedLog.propose`.
   */
  proposeSettledChange(decide: () => Change, deadline?: number): Proposal {
    return this.inTurn(async () => {
      while (!this.isSettled()) this.settledTerm = (await this.log.propose(barrier, { deadline })).term;
      const { command, needs } = decide();
      return { proposal: this.change(command, { deadline, needs }) };
    });
  }

  private change(command: StockCommand, options: ProposeOptions): Proposal {
    this.settledTerm = undefined;
    return this.log.propose(command, options);
  }

  private isSettled(): boolean {
    return this.settledTerm === this.election.state().term;
  }

  /** A step wraps its proposal in an object, so that the next step does not wait for the commit. */
  private async inTurn(step: () => Promise<{ readonly proposal: Proposal }>): Proposal {
    const proposed = this.queue.then(step);
    this.queue = proposed.catch(() => undefined);
    return (await proposed).proposal;
  }
}
