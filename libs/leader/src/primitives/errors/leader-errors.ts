/** The leader as known to the replica that responded. This is only a hint, and it may already be out of date. */
export interface LeaderRef {
  readonly id: string;
  readonly url: string;
}

/** @internal The outcome of applying a command. It is the same on every replica. */
export type RecordedOutcome =
  | { readonly kind: 'done'; readonly result: unknown }
  /** The state machine's `apply` method threw for this command. */
  | { readonly kind: 'failed'; readonly errorName: string; readonly errorMessage: string };

/** The values of `LeaderError.code`. */
export type LeaderErrorCode =
  | 'NOT_LEADER'
  | 'NO_LEADER'
  | 'PROPOSAL_REJECTED'
  | 'APPLY_FAILED'
  | 'KEY_REUSED'
  | 'INDETERMINATE'
  | 'BACKPRESSURE'
  | 'STALE_FENCE'
  | 'IMPLAUSIBLE_FENCE'
  | 'DEADLINE_EXCEEDED'
  | 'INVALID_OPTIONS'
  | 'GROUP_STOPPED'
  | 'TRANSFER_FAILED'
  | 'MEMBERSHIP_REFUSED'
  | 'MEMBER_IN_USE'
  | 'GROUP_EXISTS'
  | 'UNKNOWN_JOB'
  | 'JOB_REFUSED'
  | 'INVALID_JOB_REQUEST';

/**
 * The base class of this package's errors, except for those of the local storage and `CompactedError`.
 *
 * Check `definite` before you retry. If it is true, the operation certainly had no effect, so a retry cannot apply it
 * twice. If it is false, the command may have taken effect, so retry it only with the same idempotency key.
 */
export abstract class LeaderError extends Error {
  /** A machine-readable identifier of the kind of error, such as `NOT_LEADER`. */
  abstract readonly code: LeaderErrorCode;
  /** Whether the operation certainly had no effect. It is false only for an `IndeterminateError`. */
  abstract readonly definite: boolean;

  /**
   * The fields that GraphQL servers add to their response alongside the message. The HTTP error response contains the
   * same fields.
   */
  get extensions(): Readonly<Record<string, unknown>> {
    const { code, definite } = this;
    const { leader } = this as { readonly leader?: LeaderRef | undefined };
    const found = 'leader' in this ? { leader: leader ?? null, leaderUrl: leader?.url ?? null } : {};
    return { code, definite, ...found };
  }
}

/**
 * This replica is not the leader, or is no longer the leader. Nothing was written. Retry at `leader`, if one is known.
 * HTTP 421.
 */
export class NotLeaderError extends LeaderError {
  override readonly name = 'NotLeaderError';
  readonly code = 'NOT_LEADER';
  readonly definite = true;

  constructor(
    readonly replica: string,
    readonly leader: LeaderRef | undefined,
    readonly term: number,
    options?: { readonly cause?: unknown; readonly slowness?: string | undefined },
  ) {
    const why = options?.slowness ?? 'no leader is known';
    const where = leader === undefined ? `${why}; retry shortly` : `leader: ${leader.id} at ${leader.url}; retry there`;
    super(`Replica ${replica} is not the leader in term ${term} (${where}). Nothing was written.`, options);
  }
}

/**
 * No leader was found before the deadline, or the group's database could not be used. The message names the cause if it
 * is known. Nothing was written, so a retry is safe. HTTP 503.
 */
export class NoLeaderError extends LeaderError {
  override readonly name = 'NoLeaderError';
  readonly code = 'NO_LEADER';
  readonly definite = true;

  constructor(
    readonly group: string,
    readonly waitedMs: number,
    options?: { readonly cause?: unknown },
  ) {
    // The message of another `LeaderError` would add advice of its own, such as to retry at a former leader.
    let cause = options?.cause;
    while (cause instanceof LeaderError) cause = cause.cause;
    const reason = cause instanceof Error ? cause.message : typeof cause === 'string' ? cause : '';
    const problem =
      reason === ''
        ? `No leader of group ${group} was found within ${Math.round(waitedMs)} ms`
        : `Group ${group} could not be reached within ${Math.round(waitedMs)} ms: ${reason.replace(/\. Nothing was written\.|\.$/g, '')}`;
    super(`${problem}. Nothing was written; try again later.`, options);
  }
}

/**
 * The reason of a `ProposalRejectedError`.
 *
 * - `tooLarge`: the command exceeds `limits.commandBytesMax`.
 * - `overwritten`: a later leader replaced the entry before it was committed.
 * - `notEncodable`: the command cannot be serialized as JSON.
 * - `deadlinePassed`: the deadline passed before the command was appended.
 * - `noStateMachine`: the group has no state machine.
 */
export type ProposalRejection = 'tooLarge' | 'overwritten' | 'notEncodable' | 'deadlinePassed' | 'noStateMachine';

/** The command was rejected: it has not taken effect and never will. `reason` gives the cause. HTTP 503. */
export class ProposalRejectedError extends LeaderError {
  override readonly name = 'ProposalRejectedError';
  readonly code = 'PROPOSAL_REJECTED';
  readonly definite = true;

  constructor(
    readonly reason: ProposalRejection,
    detail: string,
    options?: { readonly cause?: unknown },
  ) {
    super(`The command was rejected: ${detail} Nothing was written.`, options);
  }
}

/**
 * The command was committed, but the state machine's `apply` method threw an error. The outcome is permanent and the
 * same on every replica, and a retry with the same key gets the same error. HTTP 422.
 *
 * `definite` is true because `apply` is required to throw before it changes any state.
 */
export class ApplyError extends LeaderError {
  override readonly name = 'ApplyError';
  readonly code = 'APPLY_FAILED';
  readonly definite = true;

  constructor(
    readonly index: number,
    readonly term: number,
    /** The class name of the error that `apply` threw. */
    readonly errorName: string,
    readonly errorMessage: string,
    readonly replayed: boolean,
  ) {
    super(`The state machine rejected the command at index ${index} (term ${term}): ${errorName}: ${errorMessage}`);
  }
}

/**
 * An earlier command with this idempotency key has been committed, and its result cannot be replayed. Either it differs
 * from this command, or its result was evicted (`limits.resultsMax`). This call wrote nothing. HTTP 422.
 */
export class KeyReusedError extends LeaderError {
  override readonly name = 'KeyReusedError';
  readonly code = 'KEY_REUSED';
  readonly definite = true;
  /** What `apply` returned for the key's first command. It is undefined if `apply` threw or the result was evicted. */
  readonly result: unknown;

  constructor(
    /** Whether the key's first command has taken effect. It is false only if `apply` threw for that command. */
    readonly hasTakenEffect: boolean,
    /** @internal Undefined if the result was evicted. */
    readonly first?: { readonly index: number; readonly term: number; readonly outcome: RecordedOutcome },
  ) {
    super(
      `The first command with this idempotency key ${hasTakenEffect ? 'has taken effect' : 'was rejected by the state machine'}, and this one was not applied. ` +
        (first === undefined
          ? 'The first result has been evicted (limits.resultsMax). Use a new key only for a new command.'
          : `It differs from the first, at index ${first.index}. Use a new key for a new command. If a retry contains a fresh time or id, propose it with replayIfDifferent.`),
    );
    this.result = first?.outcome.kind === 'done' ? first.outcome.result : undefined;
  }
}

/**
 * The command was appended to the log, but its outcome is unknown, and it may still take effect. Retry it only with the
 * same idempotency key. HTTP 504.
 *
 * In an observer (a process that is not a member), the command was sent to the leader and no response arrived.
 */
export class IndeterminateError extends LeaderError {
  override readonly name = 'IndeterminateError';
  readonly code = 'INDETERMINATE';
  readonly definite = false;

  constructor(
    /**
     * The log index at which the command was appended. It is 0 if an observer (a process that is not a member) sent the
     * command to the leader and received no response.
     */
    readonly index: number,
    readonly term: number,
    readonly why: 'leadershipLost' | 'deadlinePassed' | 'stopped',
    readonly leader?: LeaderRef,
    options?: { readonly cause?: unknown; readonly slowness?: string | undefined },
  ) {
    const slowness = options?.slowness === undefined ? '' : ` (${options.slowness})`;
    const reason = {
      leadershipLost: 'leadership was lost',
      deadlinePassed: 'its deadline passed',
      stopped: 'the replica was stopped',
    }[why];
    const what = index === 0 ? `sent to ${leader?.url ?? 'the leader'}` : `appended at index ${index}`;
    super(
      `The command was ${what} (term ${term}), then ${reason}${slowness}: it may or may not take effect. Retry with the same key.`,
      options,
    );
  }
}

/**
 * The limit named in `limit` has been reached, so the command was not appended or the read was not started. Retry after
 * a delay. HTTP 429.
 */
export class BackpressureError extends LeaderError {
  override readonly name = 'BackpressureError';
  readonly code = 'BACKPRESSURE';
  readonly definite = true;

  constructor(
    readonly limit:
      | 'proposalsMax'
      | 'maxUncommittedBytes'
      | 'applyBacklogMax'
      | 'backlogBytesMax'
      | 'readsMax'
      | 'waitsMax'
      | 'callsMax'
      | 'resultTtlMs',
    readonly value: number,
  ) {
    const problem =
      limit === 'resultTtlMs'
        ? `cannot remember more idempotency keys until some are older than limits.resultTtlMs = ${value}. Lower that limit on all members`
        : `has reached its limit ${limit} = ${value}`;
    super(`The group ${problem}. Nothing was written; retry after a delay.`);
  }
}

/**
 * A call carried a fencing token with a lower term than this service has already seen, so its sender is no longer the
 * leader. Nothing was done, and a retry with the same token fails again. HTTP 412.
 */
export class StaleFenceError extends LeaderError {
  override readonly name = 'StaleFenceError';
  readonly code = 'STALE_FENCE';
  readonly definite = true;

  constructor(
    readonly group: string,
    readonly term: number,
    readonly seenTerm: number,
  ) {
    super(
      `The call carries term ${term} of group ${group}, but term ${seenTerm} has already been seen, so its sender is no longer the leader. Nothing was done.`,
    );
  }
}

/**
 * A call carried a fencing token whose term exceeds the highest term seen by more than `termJumpMax`. The term was not
 * stored, and a retry with the same token fails again. HTTP 400.
 */
export class ImplausibleFenceError extends LeaderError {
  override readonly name = 'ImplausibleFenceError';
  readonly code = 'IMPLAUSIBLE_FENCE';
  readonly definite = true;

  constructor(
    readonly group: string,
    readonly term: number,
    readonly seenTerm: number,
    readonly termJumpMax: number,
  ) {
    super(
      `The call carries term ${term} of group ${group}, but the highest term seen is ${seenTerm}: a jump of ` +
        `more than termJumpMax = ${termJumpMax} terms is rejected as implausible. Nothing was done. Send the ` +
        'value that formatFence returns. If the group really has reached that term, start this service once with ' +
        'a larger termJumpMax.',
    );
  }
}

/**
 * An operation that writes nothing, such as a read, `waitFor` or `verifyLeader`, did not complete before its deadline.
 * A retry is safe. HTTP 504.
 */
export class DeadlineExceededError extends LeaderError {
  override readonly name = 'DeadlineExceededError';
  readonly code = 'DEADLINE_EXCEEDED';
  readonly definite = true;

  constructor(readonly what: string) {
    super(`The deadline passed while waiting for ${what}. Nothing was written.`);
  }
}

/**
 * No member took over the leadership, so this replica is still the leader. Retry when a follower is running and has
 * caught up. HTTP 409.
 */
export class TransferFailedError extends LeaderError {
  override readonly name = 'TransferFailedError';
  readonly code = 'TRANSFER_FAILED';
  readonly definite = true;

  constructor(
    readonly replica: string,
    readonly target: string | undefined,
    readonly term: number,
  ) {
    super(
      `Replica ${replica} still leads in term ${term}: ${target === undefined ? 'no other member took over' : `${target} did not take over`}. Check that the target is running and reachable.`,
    );
  }
}

/**
 * This process did not start, because another process with the same member id responds at the member's address. Two
 * processes with one id could vote twice in one term and elect two leaders. Nothing was written.
 */
export class MemberInUseError extends LeaderError {
  override readonly name = 'MemberInUseError';
  readonly code = 'MEMBER_IN_USE';
  readonly definite = true;

  constructor(
    readonly group: string,
    readonly member: string,
    readonly url: string,
    /** The per-start id of the process that already uses this member id, as in its `GET /leader/status` and logs. */
    readonly bootId: string,
  ) {
    super(
      `Member ${member} of group ${group} is already running: another process (boot ${bootId}) responds at ${url}. Two processes with the same id could elect two leaders. This process did not start and changed nothing. Stop the other process, or give this one its own nodeId. To run a script (a migration, a REPL) alongside the member, set LEADER_OBSERVER=true.`,
    );
  }
}

/**
 * The reason why a membership change was rejected. Retry a little later for every reason except `impossible`.
 *
 * - `changePending`: another membership change is in progress.
 * - `notCommittedInTerm`: the new leader has not yet committed an entry in its term.
 * - `notCaughtUp`: the learner's log is too far behind.
 * - `noQuorum`: no majority of the resulting voters is reachable.
 * - `impossible`: the change is not valid for this group.
 */
export type MembershipRefusal = 'changePending' | 'notCommittedInTerm' | 'notCaughtUp' | 'noQuorum' | 'impossible';

/**
 * A membership change was rejected, and the members are unchanged. Retry a little later, unless `reason` is
 * `impossible`. HTTP 409.
 */
export class MembershipRefusedError extends LeaderError {
  override readonly name = 'MembershipRefusedError';
  readonly code = 'MEMBERSHIP_REFUSED';
  readonly definite = true;

  constructor(
    readonly reason: MembershipRefusal,
    detail: string,
  ) {
    const advice = reason === 'impossible' ? '' : ' Retry shortly.';
    super(`The membership was not changed: ${detail}.${advice}`);
  }
}

/** `foundGroup` cannot start a group from exported state, because the group already has a log. Nothing was changed. */
export class GroupExistsError extends LeaderError {
  override readonly name = 'GroupExistsError';
  readonly code = 'GROUP_EXISTS';
  readonly definite = true;

  constructor(
    readonly group: string,
    /** The data directory or the server that stores the existing log. */
    readonly where: string,
  ) {
    super(
      `Group ${group} already has a log in ${where}, so it cannot start from the state of another group. Nothing was changed. Use a new folder, or another group name on the server.`,
    );
  }
}

/**
 * The group is not running, because the application has not finished starting or is shutting down. Nothing was written.
 * HTTP 503.
 */
export class GroupStoppedError extends LeaderError {
  override readonly name = 'GroupStoppedError';
  readonly code = 'GROUP_STOPPED';
  readonly definite = true;

  constructor(readonly group: string) {
    super(`Group ${group} is not running on this replica (starting or shutting down). Nothing was written.`);
  }
}

/** No recorded job or schedule has this name, or the leader does not have the job. Nothing was changed. HTTP 404. */
export class UnknownJobError extends LeaderError {
  override readonly name = 'UnknownJobError';
  readonly code = 'UNKNOWN_JOB';
  readonly definite = true;

  constructor(
    readonly job: string,
    { id, needsHandler = false }: { readonly id?: string | undefined; readonly needsHandler?: boolean } = {},
  ) {
    const name = JSON.stringify(job);
    super(
      needsHandler
        ? `The group has no handler ${name}. Nothing was changed. Declare it with @LeaderJob(${name}). If another application declares it, start that application first.`
        : id === undefined
          ? `The leader has no recorded job ${name}. Nothing was changed. A job's default name is Class.method, and an interval of less than an hour needs record: true.`
          : `The leader has no schedule ${JSON.stringify(id)} for the handler ${name}. Nothing was changed. Create it with LeaderJobs.schedule.`,
    );
  }
}

/**
 * The reason of a `JobRefusedError`.
 *
 * - `paused`: the job is paused.
 * - `tooManyWaiting`: the job has too many waiting runs or requests.
 * - `tooManySchedules`: the group has reached `jobs.schedulesMax`.
 * - `needsId`: the job is a handler, so the call needs the `id` of a schedule.
 * - `declared`: the job cannot be removed, because a running instance declares it.
 * - `backlogFull`: too many stored requests are waiting for a leader.
 * - `earlierRelease`: the leader's release does not support the request.
 */
export type JobRefusal =
  'paused' | 'tooManyWaiting' | 'tooManySchedules' | 'needsId' | 'declared' | 'backlogFull' | 'earlierRelease';

/** A `LeaderJobs` call cannot be carried out at present. `reason` gives the cause. Nothing was changed. HTTP 409. */
export class JobRefusedError extends LeaderError {
  override readonly name = 'JobRefusedError';
  readonly code = 'JOB_REFUSED';
  readonly definite = true;

  constructor(
    readonly job: string,
    readonly reason: JobRefusal,
    options?: { readonly cause?: unknown },
  ) {
    const why = {
      paused: 'is paused: resume it first',
      tooManyWaiting: 'has too many runs or requests waiting: retry when some have finished',
      tooManySchedules:
        'cannot have another schedule, because the group has reached its limit: unschedule some, or see jobs.schedulesMax',
      needsId: 'is a handler and does not run by itself: pass the id of one of its schedules',
      declared: 'is still declared by a running instance: delete it from the code first, or pause it',
      backlogFull:
        'cannot accept the request, because too many stored requests are waiting for a leader: start an instance that can lead',
      earlierRelease: 'has a leader whose release does not support this request: retry after the upgrade',
    }[reason];
    super(`Job ${JSON.stringify(job)} ${why}. Nothing was changed.`, options);
  }
}

/** An argument of a `LeaderJobs` call is invalid. Nothing was changed. HTTP 400. */
export class InvalidJobRequestError extends LeaderError {
  override readonly name = 'InvalidJobRequestError';
  readonly code = 'INVALID_JOB_REQUEST';
  readonly definite = true;

  constructor(problem: string) {
    super(`${problem}. Nothing was changed.`);
  }
}

/** The options are invalid. `problems` lists every problem that was found, not only the first. Nothing was changed. */
export class InvalidOptionsError extends LeaderError {
  override readonly name = 'InvalidOptionsError';
  readonly code = 'INVALID_OPTIONS';
  readonly definite = true;

  constructor(
    what: string,
    readonly problems: readonly string[],
  ) {
    super(`${what}: ${problems.length} problem(s)\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
  }
}
