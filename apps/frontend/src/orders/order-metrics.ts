import { Inject, Injectable } from '@nestjs/common';
import { METRICS_REGISTRY } from '@toystore/service';
import { Counter, Histogram, type Registry } from 'prom-client';
import type { SettledRequest } from '@toystore/domain/frontend';

type Outcome = SettledRequest['outcome']['kind'];

/** Every possible outcome. The record type makes the compiler check that none is missing. */
const outcomes: Readonly<Record<Outcome, true>> = {
  placed: true,
  unknown_product: true,
  insufficient_stock: true,
  price_too_high: true,
  invalid: true,
  key_reused: true,
  no_leader: true,
  overloaded: true,
  unavailable: true,
  outcome_unknown: true,
};

/** The histogram's buckets in seconds. They range from an order on an idle store to one that reaches its deadline. */
const secondsBounds = [0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Metrics of orders from the shopper's point of view: outcome, latency and number of retries. */
@Injectable()
export class OrderMetrics {
  private readonly seconds: Histogram<'outcome'>;
  private readonly repetitions: Counter;

  constructor(@Inject(METRICS_REGISTRY) registry: Registry) {
    const registers = [registry];
    this.seconds = new Histogram({
      name: 'toystore_frontend_order_seconds',
      help: 'Time from an order request to its response, by outcome; the count is the number of orders',
      labelNames: ['outcome'],
      buckets: secondsBounds,
      registers,
    });
    // Initialize the series of every outcome to zero. Otherwise Prometheus would not see the first rejected order as an
    // increase, and no alert would fire.
    for (const outcome of Object.keys(outcomes)) this.seconds.zero({ outcome });
    this.repetitions = new Counter({
      name: 'toystore_frontend_order_repetitions_total',
      help: 'Retries of orders with the same idempotency key',
      registers,
    });
  }

  record({ outcome, attempts }: SettledRequest, durationMs: number): void {
    this.seconds.observe({ outcome: outcome.kind }, durationMs / 1000);
    if (attempts > 1) this.repetitions.inc(attempts - 1);
  }
}
