import { describe, expect, it } from '@jest/globals';
import type { TrafficCheck } from '@toystore/contracts';
import { tourOf, tourStep } from './tour-steps.js';
import type { TouredStore } from './toured-store.js';

/** A store whose processes all run, and whose repair has nothing to do. */
function healthyStore(over: Partial<Record<keyof TouredStore, unknown>> = {}): TouredStore {
  const done = () => Promise.resolve();
  const replicas = [1, 2, 3].map(() => ({ kind: 'order', appliedIndex: 9, orders: 4 }));
  const status = () => Promise.resolve({ services: replicas });
  return { services: [], cuts: [], mend: done, waitUntilReady: done, status, ...over } as TouredStore;
}

describe("the guided tour's verification", () => {
  const verify = (found: Partial<TrafficCheck>) => {
    const check = { kind: 'whole', checked: 0, lost: 0, doubled: 0, remarks: [], ok: true, ...found };
    return tourStep('verify').run(healthyStore({ traffic: { checkAgain: () => Promise.resolve(check) } }));
  };

  it('passes if every replica was checked', async () => {
    expect(await verify({})).toEqual({
      ok: true,
      found: '4 orders are the same on 3 replicas, and the stock is right.',
    });
  });

  it('fails with a violation', async () => {
    expect(await verify({ ok: false, remarks: ['Order 4 is lost.'] })).toEqual({
      ok: false,
      found: 'Order 4 is lost.',
    });
  });

  it.each([
    ['running', 'Not finished: no replica is the leader.'],
    ['whole', 'order-1 is dead: its copy was not checked.'],
  ] as const)('neither passes nor fails after a %s check with the remark “%s”', async (kind, remark) => {
    await expect(verify({ kind, remarks: [remark] })).rejects.toMatchObject({ code: 'not-ready', message: remark });
  });
});

describe('the guided tour', () => {
  it.each(tourOf({ isOnServer: false }))(
    'does nothing in the step $id if the store cannot be repaired',
    async ({ run }) => {
      const failure = new Error('order-1 ended while it was starting.');

      await expect(run({ mend: () => Promise.reject(failure) } as unknown as TouredStore)).rejects.toBe(failure);
    },
  );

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
      const { ok, found } = await tourStep('cut').run(healthyStore({ ...traits, canPause: false }));

      expect(ok).toBe(true);
      expect(found).toMatch(reason);
    },
  );
});
