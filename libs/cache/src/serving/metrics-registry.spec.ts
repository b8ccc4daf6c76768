import { expect, it } from '@jest/globals';
import { Gauge, Registry } from 'prom-client';
import type { KeepingOptions } from './cache-options.js';

it('the type of the metrics option can be read as a registry of prom-client', async () => {
  const { metrics }: KeepingOptions = { metrics: new Registry() };
  const registers: Registry[] = metrics ? [metrics] : [];

  new Gauge({ name: 'stock', help: 'Items in stock', registers }).set(3);

  const stock = metrics ? await metrics.getSingleMetric('stock')?.get() : undefined;
  expect(stock?.values.map(({ value }) => value)).toEqual([3]);
});
