import { Controller, Delete, Get, Header, HttpCode, Post, Query } from '@nestjs/common';
import { type HostedGroup, LeaderGroups } from '@quorumkit/leader';
import { type CatalogAudit, catalogRoutes, encodeCapture, type ProductAudit } from '@toystore/contracts';
import { CatalogEpoch, type ProductFigures, StockStateMachine } from '@toystore/domain/catalog';
import { requireEpoch } from '../stock/stock-problems.js';
import { PendingCaptures } from './pending-captures.js';

/** Serves each product's stock figures, for the checks that compare them with the orders and between catalogs. */
@Controller(catalogRoutes.audit)
export class AuditController {
  private readonly captures = new PendingCaptures();

  constructor(
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly groups: LeaderGroups,
  ) {}

  /** The order leader probes the catalog every second with `products=false`, whose cost does not grow with the stock. */
  @Get()
  audit(@Query('products') products: unknown): CatalogAudit {
    return this.summarize(requireEpoch(this.epoch), products === 'false' ? [] : this.products());
  }

  /**
   * Returns this process's own copy of the stock figures, whether or not it is the leader. While no stock changes, all
   * catalogs have equal copies. `epoch`, the Raft term in which the leader became ready, is 0 on a follower.
   */
  @Get('copy')
  copy(): CatalogAudit {
    return this.summarize(this.epoch.current ?? 0, this.products());
  }

  /** Exports the complete state of the replicated catalog, from which another toy store can be started. */
  @Get('state')
  @Header('content-type', 'application/octet-stream')
  state(): Uint8Array {
    return (this.groups.find('catalog') as HostedGroup).exportState();
  }

  /** Captures the leader's figures and state under `id`, so that orders can resume before they are downloaded. */
  @Post('capture')
  @HttpCode(204)
  capture(@Query('id') id: string): void {
    this.captures.add(id, () => {
      const audit = this.summarize(requireEpoch(this.epoch), this.products());
      return encodeCapture({ audit, state: this.state() });
    });
  }

  /** Removes a capture, and responds with it. */
  @Delete('capture')
  @Header('content-type', 'application/octet-stream')
  takeCapture(@Query('id') id: string): Uint8Array {
    return this.captures.take(id);
  }

  private products(): ProductAudit[] {
    const { ledger } = this.machine;
    return [
      ...ledger.list().map(auditOf),
      ...ledger.listRemoved().map((product) => ({ ...auditOf(product), removed: true })),
    ];
  }

  /** This method and its callers are synchronous, so that all figures describe the same moment. */
  private summarize(epoch: number, products: ProductAudit[]): CatalogAudit {
    const { ledger } = this.machine;
    return {
      epoch,
      sequence: ledger.sequence,
      products,
      soldDebits: ledger.soldDebits,
      soldDigest: ledger.soldDigest,
    };
  }
}

function auditOf({ name, initial, restocked, sold, current, adjusted }: ProductFigures): ProductAudit {
  return { name, initial, restocked, sold, current, ...(adjusted !== undefined && { adjusted }) };
}
