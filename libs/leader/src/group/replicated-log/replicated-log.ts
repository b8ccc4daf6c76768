import type { Observable } from 'rxjs';
import type { CommittedEntry } from './state-machine.js';

/** The options of `ReplicatedLog.propose`. */
export interface ProposeOptions {
  /**
   * An idempotency key of 1–255 visible ASCII characters. If a command with this key has already been applied, the
   * proposal returns the first result with `replayed: true` and is not applied again. A different command is rejected
   * with a `KeyReusedError`. Commands are compared as JSON, in which the order of an object's keys does not count.
   *
   * The group remembers a key across restarts and leader changes for `limits.resultTtlMs`, measured by the log's clock
   * (`CommittedEntry.time`). The default of 25 h lasts at least 24 real hours, whatever the wall clocks show. A
   * retry after `limits.resultsMax` later keys is rejected with a `KeyReusedError` that has no result.
   */
  readonly key?: string;
  /**
   * If true, a different command under a used `key` counts as a retry, and returns the first result. Set it if each
   * attempt puts a fresh time or id into the command. Defaults to false.
   */
  readonly replayIfDifferent?: boolean;
  /**
   * A point in time in ms, on the scale of `performance.now()`. Defaults to `limits.deadlineMs` (5 s) after the call.
   */
  readonly deadline?: number;
  /**
   * The lowest command version (`StateMachine.commands`) that a member must support to apply this command. Defaults to
   * 0, so every member can apply it.
   *
   * A member with a lower version stops at this entry without changing anything. Only the first command of a new kind
   * needs the option, because a member that stops there never reaches the later ones.
   */
  readonly needs?: number;
}

/** The result of {@link ReplicatedLog.propose}, for a command that has been committed and applied. */
export interface Outcome<R> {
  /**
   * The log index of the command. Pass it as `minIndex` to a read on another member to see the command's effect there.
   */
  readonly index: number;
  /** The term of the command's log entry. */
  readonly term: number;
  /** The value that the state machine's `apply` method returned. */
  readonly result: R;
  /**
   * True if the command was not applied again, because an earlier proposal had the same idempotency key. `index`,
   * `term` and `result` are then those of the earlier proposal.
   */
  readonly replayed: boolean;
}

/**
 * How up to date the state must be for a read.
 *
 * - `'linearizable'` sees every write that was acknowledged before the call. Among the members, only the leader can
 *   serve it. It costs one round trip to a quorum (Raft dissertation §6.4).
 * - `'stale'` reads whatever this member has applied, without waiting.
 * - `{ minIndex }` waits until this member has applied that log index, and then reads its state.
 */
export type ReadConsistency = 'linearizable' | 'stale' | { readonly minIndex: number };

/**
 * Proposes commands to a group's state machine and reads its state. Inject it with `@InjectReplicatedLog(group)`. `C`
 * is the type of the commands, and `R` is the type of their results.
 *
 * Every member applies the same commands in the same order, each exactly once. When `propose` resolves, the command is
 * durable on a majority of the members (or on the PostgreSQL or etcd server), and this member has applied it.
 *
 * A rejected promise does not always mean that the command had no effect. Check the error's `definite` property, which
 * is true if it certainly had none.
 *
 * @example
 * ```ts
 * const { result } = await log.propose({ kind: 'add', amount: 1 }, { key: requestId });
 * const total = await log.read(() => counter.total, { consistency: 'linearizable' });
 * ```
 */
export abstract class ReplicatedLog<C = unknown, R = unknown> {
  /**
   * Appends a command to the log, and resolves with its result when it is committed and this member has applied it. The
   * command must be serializable as JSON. Call this method on the leader, or in an observer, which forwards it to the
   * leader.
   *
   * @throws `NotLeaderError`, `BackpressureError` or `ProposalRejectedError` if the command was not accepted. It had no
   * effect, so a retry is safe.
   * @throws `ApplyError` if the state machine's `apply` method threw for this command.
   * @throws `KeyReusedError` if the `key` was used for a different command, or its result has been evicted.
   * @throws `IndeterminateError` if the command was appended but its outcome is unknown. Retry only with the same
   * `key`.
   */
  abstract propose(command: C, options?: ProposeOptions): Promise<Outcome<R>>;
  /**
   * Waits until the state machine is as up to date as `consistency` requires, and then calls `fn` and resolves to its
   * result. No command is applied while `fn` runs synchronously.
   *
   * `deadline` is a point in time in ms, on the scale of `performance.now()`. It defaults to `limits.deadlineMs` (5 s)
   * after the call.
   *
   * @throws `NotLeaderError` if a linearizable read is requested on a member that is not the leader.
   * @throws `BackpressureError` if `limits.readsMax` or `limits.waitsMax` is reached.
   * @throws `DeadlineExceededError` if the deadline passes first.
   */
  abstract read<T>(
    fn: () => T,
    options: { readonly consistency: ReadConsistency; readonly deadline?: number },
  ): Promise<T>;
  /**
   * Resolves when this member has applied the entry at `index`. `deadline` has the same meaning as in `read`.
   *
   * @throws `BackpressureError` if `limits.waitsMax` calls are already waiting.
   * @throws `DeadlineExceededError` if the deadline passes first.
   */
  abstract waitFor(index: number, options?: { readonly deadline?: number }): Promise<void>;
  /**
   * Emits the applied commands in order and without gaps, starting at the log index `from`. By default, it starts with
   * the next command that is applied.
   *
   * The observable fails with {@link CompactedError} if `from` is no longer in the log. Read the current state from the
   * state machine in that case.
   */
  abstract committed$(options?: { readonly from?: number }): Observable<CommittedEntry<C>>;
  /** The highest log index that this member has applied. The state machine includes every command up to that index. */
  abstract readonly appliedIndex: number;
  /** The highest log index that this member knows to be committed. It is 0 while the group is not running. */
  abstract readonly commitIndex: number;
}
