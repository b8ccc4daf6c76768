import type { Prng } from '../../prng.js';
import type { Model, Operation } from '../linearizability/model.js';

/** The state machine under test. It must be deterministic. The simulator creates a new instance for each process. */
export interface SimulatedStateMachine<C = unknown, R = unknown, Q = unknown> {
  /**
   * Applies a command and returns its result. Commands arrive in log order, and each arrives once, because the
   * simulator filters out a client's retries.
   */
  apply(command: C): R;
  /**
   * Serves a read, and must not change the state. It is called after ReadIndex, on the replica that received the
   * request.
   */
  query?(query: Q): unknown;
  /**
   * Returns the complete state as a JSON-serializable value. `restore` receives this value after a round trip through
   * JSON.
   */
  snapshot(): unknown;
  restore(snapshot: unknown): void;
}

/**
 * A client's next operation. `key` groups operations for the linearizability check. By default, all operations share
 * one key.
 */
export type ClientOperation<C = unknown, Q = unknown> =
  | { readonly kind: 'command'; readonly command: C; readonly key?: string }
  | { readonly kind: 'query'; readonly query: Q; readonly key?: string };

/** The command or query of a client operation, as the linearizability checker's model receives it. */
export type OperationInput<C = unknown, Q = unknown> =
  { readonly kind: 'command'; readonly command: C } | { readonly kind: 'query'; readonly query: Q };

/** The final state of a run, which is passed to the user's `check` function. */
export interface FinishedRun<C = unknown, Q = unknown> {
  readonly history: readonly Operation<OperationInput<C, Q>>[];
  /** The state machines of all members, after they have applied all committed entries. */
  readonly stateMachines: readonly SimulatedStateMachine[];
}

/** A state machine, the operations that clients perform on it, and the properties to check. */
export interface Workload<C = unknown, R = unknown, Q = unknown, S = unknown> {
  readonly stateMachine: () => SimulatedStateMachine<C, R, Q>;
  /** Returns a client's next operation. `number` counts the operations of a schedule, starting at 0. */
  readonly operation: (
    prng: Prng,
    about: { readonly client: number; readonly number: number },
  ) => ClientOperation<C, Q>;
  /** The model for the linearizability check. Without a model, linearizability is not checked. */
  readonly model?: Model<S, OperationInput<C, Q>>;
  /** Runs after all operations have finished. If it throws, the simulated run fails. */
  readonly check?: (run: FinishedRun<C, Q>) => void;
}
