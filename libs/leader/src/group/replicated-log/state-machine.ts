/**
 * A committed command, as {@link StateMachine.apply} receives it. Every member applies it at the same index, and it is
 * never rolled back.
 */
export interface CommittedEntry<C = unknown> {
  /**
   * The position of the command in the log. Indexes are not consecutive, because the log also contains internal
   * entries.
   */
  readonly index: number;
  /** The term of the leader that appended the command. */
  readonly term: number;
  /**
   * The log time in ms since 1970. It is the same on every member, and it is the only clock that `apply` may use.
   *
   * Use it to measure durations. It never decreases, and between two entries it advances by the time that the leaders'
   * monotonic clocks measured, plus or minus one hour per day, however wrong a wall clock is.
   *
   * Do not use it as a date. It is usually close to the wall clock, but it falls behind while the group is down and
   * then catches up by one hour per day. If a date matters, put it into the command.
   */
  readonly time: number;
  /** The proposed command, after a round trip through JSON. */
  readonly command: C;
  /** The idempotency key with which the command was proposed, if any. */
  readonly key?: string;
}

/**
 * Stores immutable byte arrays, called parts, separately from the snapshots that refer to them. A part is written once,
 * however many snapshots refer to it, and is sent only to a member that lacks it. It is deleted when the newest
 * snapshot no longer refers to it.
 *
 * Each part is a file with its own fsync, so let one part cover thousands of commands. While commands create parts
 * faster than the disk stores them, each snapshot takes longer than the one before, and the log keeps growing.
 *
 * Only embedded Raft supports parts. On PostgreSQL and etcd, `parts` is undefined and the snapshot must contain the
 * whole state.
 */
export interface SnapshotParts {
  /**
   * Stores a byte array separately from the snapshots that refer to it, and returns the name under which `restore` can
   * read it on any member. The bytes must never change, and their size is limited to 64 MiB. Pass the same object for
   * each snapshot, so that its name is computed only once.
   */
  keep(bytes: Uint8Array): string;
  /**
   * Returns the bytes for which `keep` returned this name. The caller must not modify them.
   *
   * @throws `RangeError` if the snapshot does not refer to that name.
   */
  read(name: string): Uint8Array;
}

/**
 * The application state that a group replicates. Implement this interface in a class, decorate the class with
 * `@ReplicatedStateMachine(group)`, and provide it in any module. `C` is the type of the commands, and `R` is the type
 * of their results.
 *
 * Commands and results are serialized as JSON between processes and in snapshots, so anything that `JSON.stringify`
 * omits is lost.
 *
 * @example
 * ```ts
 * @ReplicatedStateMachine()
 * class Counter implements StateMachine<number, number> {
 *   total = 0;
 *
 *   apply({ command }: CommittedEntry<number>) {
 *     return (this.total += command);
 *   }
 *
 *   snapshot() {
 *     return this.total;
 *   }
 *
 *   restore(snapshot: unknown) {
 *     this.total = snapshot as number;
 *   }
 * }
 * ```
 */
export interface StateMachine<C = unknown, R = unknown> {
  /**
   * Applies one committed command to the state, and returns the result for the caller of `propose`.
   *
   * This method must be **deterministic and synchronous**. Its effect may depend only on this entry and on earlier
   * entries, so it must not use a clock, random numbers or I/O.
   *
   * If it throws, it must not have changed the state. Every member records the error as the command's outcome, the
   * caller receives an `ApplyError`, and the group continues.
   */
  apply(entry: CommittedEntry<C>): R;
  /**
   * Returns everything that `restore` needs, as a value that can be serialized as JSON.
   *
   * A snapshot is taken synchronously. A large state should therefore store data that will no longer change with
   * `parts.keep()`, and include only the returned names in the snapshot. If a new release of your application starts to
   * use `parts`, do so only when every member runs that release (see `commands`).
   *
   * @param parts - Storage for byte arrays outside the snapshot. Undefined if the snapshot must contain all data.
   */
  snapshot(parts?: SnapshotParts): unknown;
  /**
   * Replaces the state with a value that `snapshot` returned, on this or another member.
   *
   * @param parts - Provides the parts that the snapshot refers to.
   */
  restore(snapshot: unknown, parts?: SnapshotParts): void;
  /**
   * The version of the commands that `apply` supports. Increase it in each release that adds a command. Defaults to 0.
   *
   * Propose a new command only when `HostedGroup.commandsOfAll` has reached its version, and set the `needs` option on
   * the first such proposal. A member that later rejoins with an earlier release then stops at that entry, instead of
   * continuing with a state that differs from the others.
   */
  readonly commands?: number;
  /**
   * Lowers `commands` for a command that needs this version, if the supported versions have a gap. The prefix keeps an
   * application's own method from being mistaken for this one.
   *
   * @internal
   */
  quorumkitCommandsFor?(needs: number): number;
  /**
   * Returns a digest of the state, which must be equal on members that have applied the same entries. `GET
   * /leader/status` shows it.
   */
  digest?(): string;
}
