import { mutantsIn } from '@toystore/simulate/mutants/mutant';

/** Deliberately injected bugs that the cache coherence test on real processes must detect as stale reads. */
export const coherenceMutants = mutantsIn(
  'libs',
  { source: 'docs/cache/services.md#invalidation-by-another-service', breaks: 'Fresh Reads' },
  [
    {
      name: 'apply-delete',
      description: 'A DELETE is acknowledged and not applied.',
      rule: 'A cache removes the entry before it acknowledges a DELETE.',
      edits: [
        ['cache/dist/invalidation/invalidation.controller.js', 'this.cache.invalidate(key, version)', "'unchanged'"],
      ],
    },
    {
      name: 'lease',
      description: 'A frontend serves cached entries without checking its lease.',
      rule: 'A cache serves its entries only while it has a lease.',
      edits: [['cache/dist/core/look-up.js', 'leaseInForce(cache.lease, now)', 'true']],
    },
    {
      name: 'wait',
      description: 'The catalog does not wait for acknowledgements.',
      rule: 'A sale is acknowledged only when no cache can serve the stock from before it.',
      edits: [
        ['cache/dist/publishing/cache-publisher.js', "const awaited = mode === 'strict';", 'const awaited = false;'],
      ],
    },
    {
      name: 'restock-delete',
      description: 'No DELETE is sent after a restock.',
      rule: 'A restock invalidates the caches, as a sale does.',
      edits: [
        ['domain/dist/catalog/restock/restock.js', '(names.map(productKey), async () => {', '([], async () => {'],
      ],
    },
  ],
);
