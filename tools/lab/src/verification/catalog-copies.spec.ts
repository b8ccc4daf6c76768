import { describe, expect, it } from '@jest/globals';
import type { CatalogAudit } from '@toystore/contracts';
import { type CatalogCopy, copyViolations, leadingCopy, whyCopiesDiffer } from './catalog-copies.js';

function copy(name: string, over: Partial<CatalogAudit> & { sold?: number } = {}): CatalogCopy {
  const { sold = 1, ...audit } = over;
  const products = [{ name: 'tux', initial: 10, restocked: 0, sold, current: 10 - sold }];
  return { name, audit: { epoch: 0, sequence: 7, products, soldDebits: 1, soldDigest: 'ff', ...audit } };
}

describe('the verification of stock figures across catalog replicas', () => {
  it('compares the replicas with the most recently elected leader (the highest epoch)', () => {
    const copies = [copy('catalog', { epoch: 2 }), copy('catalog-2', { epoch: 3 }), copy('catalog-3')];

    expect(leadingCopy(copies)?.name).toBe('catalog-2');
    expect(whyCopiesDiffer(copies)).toEqual([]);
    expect(copyViolations(copies)).toEqual([]);
  });

  it('reports that it cannot compare the replicas while there is no leader or one replica lags', () => {
    expect(whyCopiesDiffer([copy('catalog'), copy('catalog-2')])).toEqual(['no catalog is the leader']);
    expect(whyCopiesDiffer([copy('catalog', { epoch: 2 }), copy('catalog-2', { sequence: 6 })])).toEqual([
      'the catalogs have applied different numbers of entries: catalog 7, catalog-2 6',
    ]);
  });

  it("reports a violation for a replica whose figures differ from the leader's", () => {
    const copies = [copy('catalog', { epoch: 2 }), copy('catalog-2', { sold: 2 }), copy('catalog-3')];

    expect(copyViolations(copies)).toEqual([
      expect.objectContaining({
        invariant: 'replicas-agree',
        subject: 'catalog-2',
        detail: expect.stringMatching(/tux/),
      }),
    ]);
  });
});
