import { describe, expect, it } from '@jest/globals';
import { simulate, SimulationError } from './simulate.js';
import type { Recipe } from './schedule/generate-faults.js';
import type { SchedulePlan } from './schedule/plan.js';
import type { FinishedRun, SimulatedStateMachine } from './workload/workload.js';

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

const accounts = ['ann', 'bob', 'eve'] as const;

/** Transfers move money between accounts, and the total stays constant. */
class Bank implements SimulatedStateMachine<Transfer, boolean, string> {
  protected balances = new Map<string, number>(accounts.map((name) => [name, 100]));

  apply({ from, to, amount }: Transfer): boolean {
    const available = this.balances.get(from) ?? 0;
    if (available < amount) return false;
    this.balances.set(from, available - amount);
    this.balances.set(to, (this.balances.get(to) ?? 0) + amount);
    return true;
  }

  query(name: string): number {
    return this.balances.get(name) ?? 0;
  }

  snapshot(): unknown {
    return [...this.balances];
  }

  restore(snapshot: unknown): void {
    this.balances = new Map(snapshot as [string, number][]);
  }
}

/** A faulty bank whose snapshots omit an account. */
class ForgetfulBank extends Bank {
  override snapshot(): unknown {
    return [...this.balances].slice(1);
  }
}

/** State outside the log, which makes the results of `NondeterministicBank` nondeterministic. */
let dice = 0;
class NondeterministicBank extends Bank {
  override apply(transfer: Transfer): boolean {
    dice += 1;
    return super.apply(transfer) !== (dice % 7 === 0);
  }
}

const operations: Options['operations'] = (prng) => {
  const name = () => accounts[prng.integer(0, 2)] ?? 'ann';
  if (prng.chance(0.3)) return { kind: 'query', query: name() };
  return { kind: 'command', command: { from: name(), to: name(), amount: prng.integer(1, 60) } };
};

function total(machine: SimulatedStateMachine): number {
  return (machine.snapshot() as [string, number][]).reduce((sum, [, balance]) => sum + balance, 0);
}

type Options = Parameters<typeof simulate<Transfer, boolean, string>>[0];

function errorOf(options: Options): SimulationError {
  try {
    simulate(options);
  } catch (error) {
    if (error instanceof SimulationError) return error;
    throw error;
  }
  throw new Error('every schedule passed');
}

describe('simulate', () => {
  it("runs a user's state machine under faults", () => {
    const report = simulate({
      stateMachine: () => new Bank(),
      operations,
      check: ({ stateMachines }) => {
        for (const machine of stateMachines) expect(total(machine)).toBe(300);
      },
      schedules: 25,
    });

    expect(report.schedules).toBe(25);
    expect(report.operations).toBeGreaterThan(500);
    expect(report.elections).toBeGreaterThan(25);
    expect(report.faults).toBeGreaterThan(250);
  });

  it('fails for a state machine whose snapshot omits part of its state', () => {
    const broken = () => simulate({ stateMachine: () => new ForgetfulBank(), operations });

    expect(broken).toThrow(/Same Result|State Machine Safety/);
  });

  it('detects a nondeterministic state machine whose results do not depend only on the log', () => {
    const broken = () => simulate({ stateMachine: () => new NondeterministicBank(), operations });

    expect(broken).toThrow(/Same Result/);
  });

  it("detects results that the user's reference model does not allow", () => {
    const broken = () =>
      simulate({
        stateMachine: () => new Bank(),
        operations: (prng) =>
          prng.chance(0.5)
            ? { kind: 'query', query: 'ann' }
            : { kind: 'command', command: { from: 'ann', to: 'bob', amount: 1 } },
        // A deliberately wrong model, in which transfers never change the balance.
        model: {
          init: 100,
          step: (state, { input, output }) => ({ ok: input.kind === 'command' || output === state, next: state }),
        },
      });

    expect(broken).toThrow(/Linearizability/);
  });

  it('reports a failure with a fault schedule that is shrunk to a minimum', () => {
    const { plan, sequence } = errorOf({ stateMachine: () => new ForgetfulBank(), operations });

    expect(plan.faults.length).toBeLessThan(10);
    expect(sequence.length).toBeGreaterThan(10);
  });
});

describe('a shrunk (minimized) fault plan', () => {
  const broken = { stateMachine: () => new ForgetfulBank(), operations };

  it('fails again in the same way when it is replayed with the same state machine and operations', () => {
    const first = errorOf(broken);

    // `schedules: 0` ensures that only the given plan runs.
    const second = errorOf({ ...broken, plan: first.plan, schedules: 0 });

    expect(second.failure).toEqual(first.failure);
    expect(second.plan).toEqual(first.plan);
    expect(second.sequence).toEqual(first.sequence);
  });

  it('is printed as JSON that reproduces the failure', () => {
    const first = errorOf(broken);
    const [, json = ''] = /simulate\(\{ …, plan: (\{.*\}) \}\)/.exec(first.message) ?? [];

    const second = errorOf({ ...broken, plan: JSON.parse(json) as SchedulePlan });

    expect(second.message).toBe(first.message);
  });

  it("reproduces a failure that only the caller's own check function detects", () => {
    const checked = {
      stateMachine: () => new Bank(),
      operations,
      check: ({ history }: FinishedRun) => {
        if (history.length > 30) throw new RangeError('too much was done');
      },
    };
    const first = errorOf(checked);

    expect(first.failure.property).toBe('RangeError');
    expect(errorOf({ ...checked, plan: first.plan }).failure).toEqual(first.failure);
  });

  it('passes when it is replayed with the fixed state machine, and no other plan is run', () => {
    const { plan } = errorOf(broken);

    const report = simulate({ stateMachine: () => new Bank(), operations, plan, schedules: 50 });

    expect(report.schedules).toBe(1);
    expect(report.operations).toBeGreaterThan(0);
  });

  it.each([null, 7, {}, { seed: 1, faults: [] }])('is rejected when it is malformed: %j', (plan) => {
    const run = () => simulate({ ...broken, plan: plan as unknown as SchedulePlan });

    expect(run).toThrow(/plan must be the `plan` of a SimulationError.*Nothing was run/);
  });

  it('is available as error.plan when it is too long for the error message', () => {
    const first = errorOf(broken);
    const faults = Array.from({ length: 1_000 }, () => ({
      atMs: first.plan.faultsMs,
      fault: { kind: 'heal' } as const,
    }));

    const { message } = new SimulationError({ ...first.plan, faults }, first.failure, []);

    expect(message).toMatch(/plan: error\.plan \}\); as JSON the plan has \d+ characters/);
  });
});

describe('a nondeterministic failure of a simulated run', () => {
  it('is reported as nondeterministic, and its fault plan is not minimized', () => {
    let runs = 0;
    const { failure } = errorOf({
      stateMachine: () => new Bank(),
      operations,
      check: () => {
        runs += 1;
        if (runs === 3) throw new RangeError('once only');
      },
    });

    expect(failure.property).toBe('Determinism');
    expect(failure.detail).toMatch(/it failed \(once only\), and then did not: is the state machine/);
  });
});

describe('simulate, with a group size and fault kinds chosen by the caller,', () => {
  /**
   * Returns the plan that `simulate` generates for these options, by forcing a failure and reading the plan from the
   * error.
   */
  function planOf(options: Partial<Options>): SchedulePlan {
    const fails = { stateMachine: () => new Bank(), operations, check: () => fail('always'), ...options };
    // `fail` throws a different error each time, so `simulate` cannot minimize the plan, and reports it as generated.
    return errorOf(fails).plan;
  }

  let failures = 0;
  function fail(why: string): never {
    failures += 1;
    throw Object.assign(new Error(why), { name: `Failure${failures}` });
  }

  it.each([1, 2, 4, 7])('plans a group of %i replicas when that number is requested', (replicas) => {
    for (const seed of [1, 2, 3]) expect(planOf({ replicas, seed }).group.priorities).toHaveLength(replicas);
  });

  it('injects only the chosen kinds of faults', () => {
    const kinds = [1, 2, 3, 4].flatMap((seed) =>
      planOf({ faults: ['kill', 'slowDisk'], seed, faultsMs: 3000 }).faults.map(({ fault }) => fault.kind),
    );

    expect(new Set(kinds)).toEqual(new Set(['kill', 'slowDisk']));
  });

  it.each([1, 2, 5, 7])('finds no violation with %i replicas', (replicas) => {
    const report = simulate({ stateMachine: () => new Bank(), operations, replicas, schedules: 8, repeatEvery: 4 });

    expect(report.schedules).toBe(8);
    expect(report.elections).toBeGreaterThanOrEqual(8);
  });

  it('has one election per simulated run and injects nothing if no faults are chosen', () => {
    const report = simulate({ stateMachine: () => new Bank(), operations, replicas: 3, faults: [], schedules: 5 });

    expect(report.faults).toBe(0);
    expect(report.elections).toBeGreaterThanOrEqual(5);
  });

  it('finds a bug that needs a certain kind of fault when only that kind is chosen', () => {
    const { plan } = errorOf({
      stateMachine: () => new ForgetfulBank(),
      operations,
      replicas: 5,
      faults: ['killLeader'],
    });

    expect(plan.group.priorities).toHaveLength(5);
    expect(plan.faults.every(({ fault }) => fault.kind === 'kill')).toBe(true);
  });

  it('rejects invalid options with a list of all problems', () => {
    const run = () =>
      simulate({ stateMachine: () => new Bank(), operations, replicas: 0, faults: ['flood' as unknown as Recipe] });

    expect(run).toThrow(/replicas must be a whole number from 1 to 7, got 0; faults must be among .*, got flood/);
  });
});
