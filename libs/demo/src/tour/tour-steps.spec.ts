import { describe, expect, it } from '@jest/globals';
import { tourOf, tourStep } from './tour-steps.js';
import type { TouredStore } from './toured-store.js';

describe('the guided tour', () => {
  it.each([false, true])(
    'does not call the replicas machines, because they share one (on a server: %s)',
    (isOnServer) => {
      expect(JSON.stringify(tourOf({ isOnServer }))).not.toMatch(/machine/i);
    },
  );
});

describe("the guided tour's step that makes the leader unresponsive, on a platform that cannot pause processes", () => {
  it.each([
    [{ hasFaults: false, isOnServer: false }, /^This step was skipped\. Windows cannot pause .* --faults/],
    [{ hasFaults: true, isOnServer: true }, /^This step was skipped\. Windows cannot pause a process\.$/],
  ])(
    'is skipped with a message that Windows cannot pause a process, which suggests --faults only if that would help (%j)',
    async (traits, reason) => {
      const { ok, found } = await tourStep('cut').run({ ...traits, canPause: false } as TouredStore);

      expect(ok).toBe(true);
      expect(found).toMatch(reason);
    },
  );
});
