import type { Model, Operation } from '../linearizability/model.js';
import type { OperationInput, SimulatedStateMachine, Workload } from './workload.js';

/**
 * A command that appends a value to the list under a key. Its result is the value's position, so no two appends to a
 * list may have the same result.
 */
export interface Append {
  readonly key: string;
  readonly value: number;
}

/** All that the test state machine stores of one append-only list: its length and its last value. */
export interface Tail {
  readonly count: number;
  readonly last: number;
}

const emptyTail: Tail = Object.freeze({ count: 0, last: 0 });

class CountedLogs implements SimulatedStateMachine<Append, number, string> {
  private tails = new Map<string, Tail>();

  apply({ key, value }: Append): number {
    const count = (this.tails.get(key)?.count ?? 0) + 1;
    this.tails.set(key, { count, last: value });
    return count;
  }

  query(key: string): Tail {
    return this.tails.get(key) ?? emptyTail;
  }

  snapshot(): unknown {
    return [...this.tails];
  }

  restore(snapshot: unknown): void {
    this.tails = new Map(snapshot as [string, Tail][]);
  }
}

type Input = OperationInput<Append, string>;

const model: Model<Tail, Input> = {
  init: emptyTail,
  step(state, { input, output, returned }: Operation<Input>) {
    if (input.kind === 'command') {
      const next = { count: state.count + 1, last: input.command.value };
      return { ok: returned === undefined || output === next.count, next };
    }
    const seen = output as Tail;
    return { ok: returned === undefined || (seen.count === state.count && seen.last === state.last), next: state };
  },
  identity: ({ count, last }) => `${count} ${last}`,
};

/** The number of operations on a key before the workload moves to a new key. Short histories are faster to check. */
const operationsPerKey = 60;

/**
 * The built-in workload. It appends to lists, of which only the length and the last value are stored. A lost,
 * duplicated or reordered append is visible in the next result for its key.
 */
export const countedLogs: Workload<Append, number, string, Tail> = {
  stateMachine: () => new CountedLogs(),
  operation(prng, { number }) {
    const key = `k${2 * Math.floor(number / (2 * operationsPerKey)) + prng.integer(0, 1)}`;
    return prng.chance(0.35)
      ? { kind: 'query', query: key, key }
      : { kind: 'command', command: { key, value: number + 1 }, key };
  },
  model,
};
