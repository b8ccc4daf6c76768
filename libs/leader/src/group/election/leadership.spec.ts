import { describe, expect, it } from '@jest/globals';
import { sleep } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { Fence } from './election.js';
import { Leadership, type LeadershipHooks } from './leadership.js';

function setUp(hooks: Partial<LeadershipHooks> = {}) {
  const clock = new ManualClock();
  const events: string[] = [];
  const leadership = new Leadership(
    'orders',
    {
      makesUntimedCalls: true,
      elected: async (fence, signal) => {
        events.push(`elected ${fence.term}`);
        await hooks.elected?.(fence, signal);
      },
      deposed: async () => {
        events.push('deposed');
        await hooks.deposed?.();
      },
    },
    1000,
    clock,
    { changed: () => undefined, failed: (hook, error) => events.push(`${hook} failed: ${(error as Error).message}`) },
  );
  return { clock, events, leadership };
}

/** A promise to be resolved by hand. */
function gate(): { readonly open: () => void; readonly passed: Promise<void> } {
  const { promise: passed, resolve: open } = Promise.withResolvers<void>();
  return { open, passed };
}

describe('Leadership', () => {
  it('runs @OnElected when leadership is gained, and @OnDeposed when it is lost', async () => {
    const { clock, events, leadership } = setUp();

    leadership.setDesiredTerm(3);
    await clock.settle();
    expect(leadership.isServing).toBe(true);
    leadership.setDesiredTerm(undefined);
    expect(leadership.isServing).toBe(false);
    await clock.settle();

    expect(events).toEqual(['elected 3', 'deposed']);
  });

  it('is not serving while @OnElected runs', async () => {
    const { open, passed } = gate();
    const { clock, leadership } = setUp({ elected: () => passed });

    leadership.setDesiredTerm(1);
    await clock.settle();
    const before = leadership.isServing;
    open();
    await clock.settle();

    expect([before, leadership.isServing]).toEqual([false, true]);
  });

  it('aborts the signal when deposed during @OnElected, and runs @OnDeposed only after @OnElected has finished', async () => {
    const { open, passed } = gate();
    const signals: AbortSignal[] = [];
    const { clock, events, leadership } = setUp({
      elected: async (_: Fence, signal) => {
        signals.push(signal);
        await passed;
      },
    });
    leadership.setDesiredTerm(1);
    await clock.settle();

    leadership.setDesiredTerm(undefined);
    expect(signals[0]?.aborted).toBe(true);
    await clock.settle();
    expect(events).toEqual(['elected 1']);
    open();
    await clock.settle();

    expect(events).toEqual(['elected 1', 'deposed']);
  });

  it('never calls @OnDeposed when there was no @OnElected', async () => {
    const { clock, events, leadership } = setUp();

    leadership.setDesiredTerm(undefined);
    await leadership.release();
    leadership.readmit();
    await clock.settle();

    expect(events).toEqual([]);
  });

  it('runs no hooks for terms that began and ended while another hook was running', async () => {
    const { open, passed } = gate();
    const { clock, events, leadership } = setUp({ elected: ({ term }) => (term === 1 ? passed : Promise.resolve()) });
    leadership.setDesiredTerm(1);
    await clock.settle();

    for (const term of [undefined, 2, undefined, 5]) leadership.setDesiredTerm(term);
    open();
    await clock.settle();

    expect(events).toEqual(['elected 1', 'deposed', 'elected 5']);
    expect(leadership.isServing).toBe(true);
  });

  it('runs @OnDeposed between two consecutive terms, even if no loss of leadership was observed', async () => {
    const { clock, events, leadership } = setUp();
    leadership.setDesiredTerm(1);
    await clock.settle();

    leadership.setDesiredTerm(2);
    await clock.settle();

    expect(events).toEqual(['elected 1', 'deposed', 'elected 2']);
  });

  it('does not serve after @OnElected threw, and calls @OnDeposed', async () => {
    const { clock, events, leadership } = setUp({ elected: () => Promise.reject(new Error('no database')) });

    leadership.setDesiredTerm(4);
    await clock.settle();

    expect(events).toEqual(['elected 4', 'elected failed: no database', 'deposed']);
    expect(leadership.isServing).toBe(false);
  });

  it('stops waiting for an @OnElected hook that hangs', async () => {
    const { clock, events, leadership } = setUp({ elected: () => new Promise(() => undefined) });
    leadership.setDesiredTerm(1);

    await clock.advance(1001);

    expect(events).toEqual([
      'elected 1',
      'elected failed: the elected hooks of group orders did not finish within 1000 ms. No job starts before they do. In @OnElected, start long work such as creating many schedules without awaiting it, or raise limits.hookTimeoutMs',
      'deposed',
    ]);
  });

  describe('with an @OnElected hook that makes untimed calls of 400 ms', () => {
    function start({ calls, pauseMs = 0 }: { calls: number; pauseMs?: number }) {
      const set = setUp({
        elected: async () => {
          for (let count = 0; count < calls; count++) {
            const call = sleep(set.clock, 400);
            set.leadership.untimed(call);
            await call;
            if (pauseMs > 0) await sleep(set.clock, pauseMs);
          }
        },
      });
      set.leadership.setDesiredTerm(1);
      return { ...set, hasFailed: () => set.events.some((event) => event.startsWith('elected failed')) };
    }

    it('serves when the hook has finished, and not before', async () => {
      const { clock, leadership } = start({ calls: 10, pauseMs: 50 });

      await clock.advance(4400);
      const before = leadership.isServing;
      await clock.advance(200);

      expect([before, leadership.isServing]).toEqual([false, true]);
    });

    it.each([
      ['the time between the calls exceeds the timeout', 300, 2500, 2800],
      ['the calls never end', 0, 599_000, 600_200],
    ])('stops waiting if %s', async (_, pauseMs, beforeMs, afterMs) => {
      const { clock, hasFailed } = start({ calls: Infinity, pauseMs });

      await clock.advance(beforeMs);
      const before = hasFailed();
      await clock.advance(afterMs - beforeMs);

      expect([before, hasFailed()]).toEqual([false, true]);
    });

    it('does not delay a transfer or a shutdown beyond the timeout', async () => {
      const { clock, events, leadership } = start({ calls: Infinity });
      await clock.advance(2000);

      void leadership.release();
      await clock.advance(200);

      expect(events.at(-1)).toBe('deposed');
    });
  });

  it('does not extend an @OnElected hook that hangs for the untimed calls of other code', async () => {
    const { clock, events, leadership } = setUp({ elected: () => new Promise(() => undefined) });
    leadership.setDesiredTerm(1);

    leadership.untimed(sleep(clock, 5000));
    await clock.advance(1001);

    expect(events.at(-1)).toBe('deposed');
  });

  it('awaits @OnDeposed before release() resolves', async () => {
    const { open, passed } = gate();
    const { clock, leadership } = setUp({ deposed: () => passed });
    leadership.setDesiredTerm(1);
    await clock.settle();
    let released = false;

    const release = leadership.release().then(() => (released = true));
    await clock.settle();
    expect(released).toBe(false);
    open();
    await release;

    expect(leadership.isServing).toBe(false);
  });

  it('runs @OnElected again in the same term when serving is stopped by release() and allowed again by readmit()', async () => {
    const { clock, events, leadership } = setUp();
    leadership.setDesiredTerm(1);
    await clock.settle();
    await leadership.release();

    leadership.readmit();
    await clock.settle();

    expect(events).toEqual(['elected 1', 'deposed', 'elected 1']);
  });
});
