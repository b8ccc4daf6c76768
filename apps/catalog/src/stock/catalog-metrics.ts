import { Inject, Injectable } from '@nestjs/common';
import { Counter, Gauge, type Registry } from 'prom-client';
import { StockStateMachine } from '@toystore/domain/catalog';
import { METRICS_REGISTRY } from '@toystore/service';

/**
 * Limits the per-toy gauge. With a long toy list, one time series per toy would cost Prometheus more than all other
 * metrics together.
 */
const toysShownMax = 100;

/**
 * Metrics of the stock, which are read on each scrape, and a counter of the batches rejected from deposed order
 * leaders.
 */
@Injectable()
export class CatalogMetrics {
  private readonly fencedBatches: Counter;

  constructor(@Inject(METRICS_REGISTRY) registry: Registry, { ledger }: StockStateMachine) {
    const registers = [registry];
    new Gauge({
      name: 'toystore_catalog_stock',
      help: `Units in stock, for each of the first ${toysShownMax} toys`,
      labelNames: ['product'],
      registers,
      collect() {
        // Reset the gauge, so that the time series of removed toys disappear.
        this.reset();
        for (const { name, current } of ledger.list().slice(0, toysShownMax)) this.set({ product: name }, current);
      },
    });
    new Gauge({
      name: 'toystore_catalog_sold_debits',
      help: 'Debits that resulted in a sale',
      registers,
      collect() {
        this.set(ledger.soldDebits);
      },
    });
    new Gauge({
      name: 'toystore_catalog_debits_remembered',
      help: 'Debits whose outcome is stored in case of a retry',
      registers,
      collect() {
        this.set(ledger.legacy.size);
      },
    });
    this.fencedBatches = new Counter({
      name: 'toystore_catalog_fenced_batches_total',
      help: 'Batches rejected because an order leader of a later term had already contacted the catalog',
      registers,
    });
  }

  batchFenced(): void {
    this.fencedBatches.inc();
  }
}
