import type { Model, Operation } from './model.js';

/** The result of `checkLinearizable`. */
export type Verdict =
  | { readonly kind: 'linearizable' }
  /** The history is not linearizable. No valid order explains `operation`, which belongs to `key`. */
  | { readonly kind: 'violation'; readonly key: string; readonly operation: Operation }
  /** The search examined more than `configurationsMax` states. This does not mean that the history is linearizable. */
  | { readonly kind: 'undecided'; readonly key: string; readonly configurations: number };

/** The default number of search states (`Configuration`) that are examined for one key before the check gives up. */
const configurationsMax = 200_000;

/**
 * Checks whether a history is linearizable (Herlihy and Wing 1990). It is linearizable if the model allows some
 * sequential order of the operations in which each takes effect between its invocation and its return. Each key is
 * checked separately, which is sound because linearizability is a local property.
 *
 * The algorithm follows Wing and Gong 1993 and Lowe 2017. It processes invocations and returns in order, and maintains
 * the set of configurations that explain the history so far. A configuration consists of a state and the pending
 * operations that have already taken effect. An operation takes effect only when a return requires it, either directly
 * or after other pending operations. Equal configurations are examined only once.
 *
 * @param limits `configurationsMax` limits the number of configurations that are examined per key. The default is
 * 200000.
 * @returns A verdict whose `kind` is `linearizable`, `violation`, or `undecided` if the limit was exceeded.
 */
export function checkLinearizable<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  limits: { readonly configurationsMax?: number } = {},
): Verdict {
  const max = limits.configurationsMax ?? configurationsMax;
  for (const [key, ofKey] of Map.groupBy(operations, ({ key }) => key)) {
    const verdict = new KeyCheck(model, ofKey, max).run(key);
    if (verdict.kind !== 'linearizable') return verdict;
  }
  return { kind: 'linearizable' };
}

interface Configuration<S> {
  readonly state: S;
  /** The indexes of the operations that have taken effect but have not returned, in ascending order. */
  readonly done: readonly number[];
}

class KeyCheck<S, I, O> {
  /** The indexes of the operations that have been invoked but have not returned. */
  private readonly open = new Set<number>();
  private configurations: Configuration<S>[];
  private visited = 0;

  constructor(
    private readonly model: Model<S, I, O>,
    private readonly operations: readonly Operation<I, O>[],
    private readonly max: number,
  ) {
    this.configurations = [{ state: model.init, done: [] }];
  }

  run(key: string): Verdict {
    for (const { offset, returns } of this.moments()) {
      if (!returns) {
        this.open.add(offset);
        continue;
      }
      this.configurations = this.demand(offset);
      this.open.delete(offset);
      const operation = this.operations[offset];
      if (this.visited > this.max) return { kind: 'undecided', key, configurations: this.visited };
      if (this.configurations.length === 0 && operation !== undefined) return { kind: 'violation', key, operation };
    }
    return { kind: 'linearizable' };
  }

  private moments(): readonly { readonly at: number; readonly offset: number; readonly returns: boolean }[] {
    const moments = this.operations.flatMap(({ invoked, returned }, offset) => [
      { at: invoked, offset, returns: false },
      ...(returned === undefined ? [] : [{ at: returned, offset, returns: true }]),
    ]);
    // An operation that returns at the same moment at which another is invoked may overlap it, so invocations sort
    // first.
    return moments.sort((left, right) => left.at - right.at || Number(left.returns) - Number(right.returns));
  }

  /**
   * Returns all search states (`Configuration`) that are reachable from the current ones and in which the operation at
   * `offset` has taken effect.
   */
  private demand(offset: number): Configuration<S>[] {
    const found = new Map<string, Configuration<S>>();
    const seen = new Set<string>();
    const stack = [...this.configurations];
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      if (next.done.includes(offset)) {
        const without = { state: next.state, done: next.done.filter((other) => other !== offset) };
        found.set(this.identity(without), without);
        continue;
      }
      const identity = this.identity(next);
      if (seen.has(identity)) continue;
      seen.add(identity);
      this.visited += 1;
      if (this.visited > this.max) return [];
      for (const candidate of this.open) {
        const after = this.take(next, candidate);
        if (after !== undefined) stack.push(after);
      }
    }
    return [...found.values()];
  }

  private take(from: Configuration<S>, offset: number): Configuration<S> | undefined {
    const operation = this.operations[offset];
    if (operation === undefined || from.done.includes(offset)) return undefined;
    const { ok, next } = this.model.step(from.state, operation);
    return ok ? { state: next, done: [...from.done, offset].sort((left, right) => left - right) } : undefined;
  }

  private identity({ state, done }: Configuration<S>): string {
    const ofState = this.model.identity?.(state) ?? JSON.stringify(state);
    return done.length === 0 ? String(ofState) : `${ofState}|${done.join(',')}`;
  }
}
