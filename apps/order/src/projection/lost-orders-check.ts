import { resolve } from 'node:path';
import { Inject, Injectable, Logger, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { type Election, InjectElection, OnElected } from '@quorumkit/leader';
import { acceptsLoss, ordersInCopy } from '@toystore/cluster/engine';
import { OrderStateMachine } from '@toystore/domain/order';
import { Readiness } from '@toystore/service';
import { orderConfig, type OrderConfig } from '../config/order.config.js';
import { OrdersService } from '../orders/orders.service.js';
import { readCopyOrigin, writeCopyOrigin } from './copy-origin.js';
import { beginsWithOrders } from './first-rows.js';
import { OrdersProjection } from './orders-projection.js';

const pollMs = 100;

/** Ends the start of a replica that would issue the numbers of lost orders again. */
class LostOrdersError extends Error {
  override readonly name = 'LostOrdersError';
  readonly code = 'ORDERS_LOST';
  readonly definite = true;

  constructor(csvPath: string, { inLog, inCopy }: { readonly inLog: number; readonly inCopy: number }) {
    super(
      `${csvPath} has orders up to number ${inCopy - 1}, but the log on the server lacks those from number ${inLog}, as after a restore from an older backup. ` +
        'This replica has not started, because it would issue their numbers again. It has placed no order, and the file is unchanged. ' +
        `Restore a backup that has these orders. Or accept their loss: move ${csvPath} away, and start the replica again (docs/store/database.md#backup-and-restore).`,
    );
  }
}

/**
 * Checks at the start of a replica that the log on PostgreSQL or etcd has every order of its `orders.csv`. Each row was
 * read from that log, so the file can be ahead of the whole log only if the server has lost orders.
 *
 * An import has a new `STORE_NAME`, so a file of another or an unknown store counts too, if the log has orders and they
 * are the file's first rows. Otherwise, the file belongs to an unrelated store, or its numbers have been issued again.
 *
 * A file may rightly be ahead on Raft, and with `acceptLoss`.
 */
@Injectable()
export class LostOrdersCheck implements OnModuleInit, OnModuleDestroy {
  private readonly logger = new Logger(LostOrdersCheck.name);
  /** The number of orders that the log must have. */
  private required = 0;
  private isOwnCopy = false;
  /** The comparison of the whole log with another store's file, once it has begun. */
  private comparison: Promise<void> | undefined;
  /** An index that the log had reached after this start. Undefined until a leader has written to the log. */
  private endIndex: number | undefined;
  private error: LostOrdersError | undefined;
  private timer: NodeJS.Timeout | undefined;
  private report: (() => void) | undefined;

  constructor(
    private readonly machine: OrderStateMachine,
    private readonly projection: OrdersProjection,
    private readonly orders: OrdersService,
    private readonly readiness: Readiness,
    @InjectElection('orders') private readonly election: Election,
    @Inject(orderConfig.KEY) private readonly config: OrderConfig,
  ) {}

  async onModuleInit(): Promise<void> {
    const { engine, storeName, ordersCsvPath } = this.config;
    if (engine === undefined) return;
    this.projection.matchesLedger
      .then(() => writeCopyOrigin(ordersCsvPath, storeName))
      .catch((error: unknown) =>
        this.logger.warn(`The store of ${ordersCsvPath} cannot be recorded: ${String(error)}`),
      );
    if (acceptsLoss(engine)) return;
    this.isOwnCopy = (await readCopyOrigin(ordersCsvPath)) === storeName;
    this.required = await ordersInCopy(ordersCsvPath);
    this.projection.waitForOrders(this.required);
    this.orders.rejectOrdersWhile(() => this.isBehind);
    const reason = 'it has not yet read all orders of its orders.csv from the log';
    this.readiness.register('copy', () => (this.isBehind ? { ready: false, reason } : { ready: true }));
  }

  onModuleDestroy(): void {
    clearInterval(this.timer);
  }

  /**
   * Resolves when the replica has applied all orders of the file, or has found that they are not this log's, however
   * long the server is unreachable. Rejects if the log ends before them. The process must then exit immediately.
   */
  passed(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.report = (): void => {
        if (this.hasAppliedWholeLog()) this.compare();
        if (this.error === undefined && this.isBehind) return;
        clearInterval(this.timer);
        if (this.error === undefined) resolve();
        else reject(this.error);
      };
      this.timer = setInterval(this.report, pollMs);
      this.report();
    });
  }

  /**
   * A new leader has applied the whole log, and could record sales before the next poll. It reports that it serves only
   * when this method has resolved, and otherwise resigns.
   */
  @OnElected('orders')
  async checkBeforeSelling(): Promise<void> {
    this.compare();
    if (this.isBehind && this.comparison !== undefined) await this.comparison;
    this.report?.();
    if (this.error !== undefined) throw this.error;
  }

  private get isBehind(): boolean {
    return this.machine.ledger.orderCount < this.required;
  }

  /** A member reports a leader only after it has read a record that was written since it opened the log. */
  private hasAppliedWholeLog(): boolean {
    const { leader, lastLogIndex, appliedIndex } = this.election.state();
    if (leader !== undefined) this.endIndex ??= lastLogIndex;
    return this.endIndex !== undefined && appliedIndex >= this.endIndex;
  }

  private compare(): void {
    if (!this.isBehind) return;
    if (this.isOwnCopy) this.fail(this.machine.ledger.orderCount);
    else this.comparison ??= this.compareWithOtherStore();
  }

  private async compareWithOtherStore(): Promise<void> {
    const { ledger } = this.machine;
    const inLog = ledger.orderCount;
    const isSameHistory = inLog > 0 && (await beginsWithOrders(this.config.ordersCsvPath, ledger));
    // Another leader may have placed orders in the meantime, and the projection then has taken over the file.
    if (!this.isBehind) return;
    if (isSameHistory) return this.fail(inLog);
    this.required = 0;
    this.projection.replaceAtFirstOrder();
  }

  private fail(inLog: number): void {
    this.error ??= new LostOrdersError(resolve(this.config.ordersCsvPath), { inLog, inCopy: this.required });
  }
}
