import { describe, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { protocolPoints } from '@toystore/simulate/orders/store/protocol-points';
import { allDirectedRuns, directedFaults, runAtPoint } from '@toystore/simulate/orders/directed/run-at-point';

const pairs = protocolPoints.length * directedFaults.length;

describe('allDirectedRuns, which lists simulation runs that inject one fault at one named protocol step', () => {
  it('covers each fault at each step exactly once', () => {
    const runs = allDirectedRuns({ seed: 1 });

    expect(new Set(runs.map(({ point, fault }) => `${fault} at ${point}`)).size).toBe(pairs);
    expect(runs).toHaveLength(pairs);
    expect(runs.every(({ host }) => host === 'bare')).toBe(true);
  });

  it('uses a different seed for each fault and repetition', () => {
    const runs = allDirectedRuns({ seed: 5, seeds: 3, host: 'module' }).filter(({ point }) => point === 'debit logged');

    expect(new Set(runs.map(({ seed }) => seed)).size).toBe(3 * directedFaults.length);
    expect(runs.every(({ host }) => host === 'module')).toBe(true);
  });

  it('lists a run for each requested occurrence of a step, or one run if the step occurs only once', () => {
    const runs = allDirectedRuns({ seed: 1, visits: [1, 2, 3] });
    const visitsOf = (name: string) => new Set(runs.filter(({ point }) => point === name).map(({ visit }) => visit));

    expect(visitsOf('debit logged')).toEqual(new Set([1, 2, 3]));
    expect(visitsOf('restock logged')).toEqual(new Set([1]));
  });
});

describe('runAtPoint, which simulates one fault at a named step of the order protocol', () => {
  const run = { point: 'debit logged', fault: 'kill it', seed: 7, host: 'bare', visit: 2 } as const;
  const strikes = (sequence: readonly string[]) => sequence.filter((line) => line.includes('kill it at '));

  it.each(['bare', 'module'] as const)(
    'is deterministic: the same input produces the same result twice (host option: %s)',
    async (host) => {
      const first = await runAtPoint({ ...run, host }, { record: true });
      const second = await runAtPoint({ ...run, host }, { record: true });

      expect(first.failure).toBeUndefined();
      expect(second).toEqual(first);
    },
  );

  it("creates Nest applications for the Raft groups only with host: 'module'", async () => {
    const applications = jest.spyOn(NestFactory, 'createApplicationContext');

    await runAtPoint(run);
    expect(applications).toHaveBeenCalledTimes(0);

    await runAtPoint({ ...run, host: 'module' });
    expect(applications.mock.calls.length).toBeGreaterThanOrEqual(3);
  });

  it('injects the fault exactly once, at the requested occurrence of the step', async () => {
    const first = strikes((await runAtPoint({ ...run, visit: 1 }, { record: true })).sequence);
    const third = strikes((await runAtPoint({ ...run, visit: 3 }, { record: true })).sequence);

    expect([first.length, third.length]).toEqual([1, 1]);
    expect(Number.parseFloat(third[0] ?? '')).toBeGreaterThan(Number.parseFloat(first[0] ?? ''));
  });

  it('can inject the fault the third time that a new leader starts its term with unfinished orders', async () => {
    const { struck, failure } = await runAtPoint({ ...run, point: 'term begins with open intents', visit: 3 });

    expect({ struck, failure }).toEqual({ struck: true, failure: undefined });
  });

  it('reports that no fault was injected when the step did not occur often enough', async () => {
    const { reached, struck } = await runAtPoint({ ...run, point: 'restock logged', visit: 3 });

    expect({ reached, struck }).toEqual({ reached: 1, struck: false });
  });
});
