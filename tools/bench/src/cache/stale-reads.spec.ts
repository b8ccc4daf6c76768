import { describe, expect, it } from '@jest/globals';
import { countStaleReads } from './stale-reads.js';

describe('countStaleReads', () => {
  it.each([
    { source: 'reflects every write', isVisible: () => true, stale: 0 },
    { source: 'misses every second write', isVisible: (revision: number) => revision % 2 === 0, stale: 2 },
    { source: 'never changes', isVisible: () => false, stale: 4 },
  ])(
    'counts each read that misses the preceding write ($stale of 4 reads if the data source $source)',
    async ({ isVisible, stale }) => {
      let visible = 0;

      const count = await countStaleReads({
        read: async () => visible,
        write: async (revision) => (visible = isVisible(revision) ? revision : visible),
        revisions: [1, 2, 3, 4],
      });

      expect(count).toBe(stale);
    },
  );
});
