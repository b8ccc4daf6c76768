import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';

import { Readiness } from '../health/readiness.js';

import { METRICS_REGISTRY } from './metrics.controller.js';

/** Exposes the checks of `/health/ready` as a metric, for monitoring many processes in one place. */
@Injectable()
export class ReadinessMetrics implements OnModuleInit {
  constructor(
    @Inject(METRICS_REGISTRY) private readonly registry: Registry,
    private readonly readiness: Readiness,
  ) {}

  onModuleInit(): void {
    const { readiness } = this;
    new Gauge({
      name: 'toystore_readiness_check',
      help: '1 while this check of /health/ready passes, otherwise 0. On a frontend, leader is 0 while no order can be placed, and catalog is 0 while no toy can be shown',
      labelNames: ['check'],
      registers: [this.registry],
      async collect() {
        const { checks } = await readiness.report();
        this.reset();
        for (const [check, found] of Object.entries(checks)) this.set({ check }, Number(found === 'ready'));
      },
    });
  }
}
