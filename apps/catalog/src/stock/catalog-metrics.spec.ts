import { expect, it } from '@jest/globals';
import { Registry } from 'prom-client';
import { StockStateMachine } from '@toystore/domain/catalog';
import { CatalogMetrics } from './catalog-metrics.js';

it('CatalogMetrics exports stock gauges for at most 100 toys, however many the catalog has', async () => {
  const registry = new Registry();
  const machine = new StockStateMachine();
  const products = Array.from({ length: 250 }, (_, offset) => ({
    name: `toy ${offset}`,
    quantity: offset,
    priceCents: 1,
  }));
  machine.ledger.apply({ index: 1, command: { kind: 'import', products, productsMax: 1000 } });
  new CatalogMetrics(registry, machine);

  const shown = (await registry.metrics()).split('\n').filter((line) => line.startsWith('toystore_catalog_stock{'));

  expect(machine.ledger.list()).toHaveLength(250);
  expect(shown).toHaveLength(100);
  expect(shown.at(-1)).toBe('toystore_catalog_stock{product="toy 99"} 99');
});
