import { describe, expect, it } from '@jest/globals';
import { MemoryTransport } from '../testing/memory-transport.js';
import { CatalogClient } from './catalog-client.js';

const report = { applied: true, added: [], repriced: [], unchanged: 1, unlisted: 0 };
/** A fake catalog of an earlier release. Its only route is the import at `/toys`, which ignores query options. */
const earlierCatalog = (): CatalogClient =>
  new CatalogClient(
    new MemoryTransport(({ path }) =>
      path.startsWith('/toys?')
        ? { kind: 'answer', status: 200, json: report }
        : { kind: 'answer', status: 404, json: {} },
    ),
  );

describe('CatalogClient.importToys against a catalog of an earlier release', () => {
  it('imports a toy list when no import options are given', async () => {
    expect(await earlierCatalog().importToys(Buffer.from('list'), { apply: true })).toEqual({ kind: 'report', report });
  });

  it('rejects an import with options, because that catalog would ignore them', async () => {
    const listOptions = { only: ['Status=active'] };

    const result = await earlierCatalog().importToys(Buffer.from('list'), { apply: true, listOptions });

    expect(result).toEqual({ kind: 'refused', detail: expect.stringContaining('earlier release') });
  });
});
