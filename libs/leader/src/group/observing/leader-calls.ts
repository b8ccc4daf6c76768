import { classifyFailure } from '../../wire/calls/classify-failure.js';
import {
  DeadlineExceededError,
  IndeterminateError,
  type LeaderError,
  type LeaderRef,
  NoLeaderError,
} from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { Outcome, ProposeOptions } from '../replicated-log/replicated-log.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import type { GroupCalls } from './group-calls.js';
import { settledBy, sleep } from '../../primitives/clock.js';

/** How long a repeatable call waits before it is sent again. The leader may hang, and may have a successor by then. */
const attemptMs = 2000;
/** A late attempt stays in flight alongside the next ones, because the leader may only be slow. This is their limit. */
const attemptsInFlightMax = 3;
const retryMs = 50;

interface LeaderCall<T> {
  readonly send: (leader: MemberOptions, timeoutMs: number) => Promise<T>;
  /** Whether the call is safe to repeat even after an attempt that may have had an effect. */
  readonly isRepeatable: boolean;
  /** Creates the error to throw if the leader did not respond, so that the outcome is unknown. */
  readonly noResponseError: (leader: LeaderRef, cause: unknown) => LeaderError;
}

/** Forwards proposals and read index requests to the leader, for a process that does not lead itself. */
export class LeaderCalls {
  constructor(private readonly calls: Pick<GroupCalls, 'propose' | 'readIndex'>) {}

  /**
   * Proposes a command on the leader. Resolves when this process has also applied it, or at the deadline if only the
   * leader has.
   */
  async propose(
    replica: GroupReplica,
    commandJson: string,
    { key, needs }: ProposeOptions,
    deadline: number,
  ): Promise<Outcome<unknown>> {
    const outcome = await atLeader(replica, deadline, {
      send: (leader, timeoutMs) => this.calls.propose(leader, commandJson, { key, needs, timeoutMs }),
      isRepeatable: key !== undefined,
      noResponseError: (leader, cause) =>
        cause instanceof IndeterminateError
          ? cause
          : new IndeterminateError(0, replica.status?.term ?? 0, 'deadlinePassed', leader, { cause }),
    });
    // The command's outcome is already certain, so it is returned even if this process does not apply it in time.
    await Promise.allSettled([replica.applied(outcome.index, deadline)]);
    return outcome;
  }

  /**
   * Requests a read index from the leader. Every write that was acknowledged before the call is at or before that
   * index.
   */
  readIndex(replica: GroupReplica, deadline: number): Promise<number> {
    return atLeader(replica, deadline, {
      send: (leader, timeoutMs) => this.calls.readIndex(leader, timeoutMs),
      isRepeatable: true,
      noResponseError: ({ url }) => new DeadlineExceededError(`a response from the leader at ${url}`),
    });
  }
}

/**
 * Sends a call to the leader that this replica currently knows, and retries until a leader responds or the deadline
 * passes.
 */
export async function atLeader<T>(replica: GroupReplica, deadline: number, call: LeaderCall<T>): Promise<T> {
  const { clock } = replica.ports;
  const began = clock.now();
  let unanswered: LeaderError | undefined;
  let rejection: unknown;
  const attempts = new Set<Promise<void>>();
  let ended: { readonly result: T } | { readonly error: unknown } | undefined;
  const attempt = async (leader: LeaderRef): Promise<void> => {
    const leftMs = Math.ceil(deadline - clock.now());
    const timeoutMs = call.isRepeatable ? Math.min(leftMs, attemptsInFlightMax * attemptMs) : leftMs;
    try {
      const result = await call.send({ ...leader, priority: 1 }, timeoutMs);
      ended ??= { result };
    } catch (error) {
      const kind = classifyFailure(error);
      if (kind === 'final') ended ??= { error };
      rejection = error;
      if (kind === 'indeterminate') unanswered = call.noResponseError(leader, error);
      if (unanswered !== undefined && !call.isRepeatable) ended ??= { error: unanswered };
    }
  };
  while (ended === undefined && clock.now() < deadline) {
    const leader = replica.leaderRef();
    if (leader !== undefined && attempts.size < attemptsInFlightMax) {
      const sent: Promise<void> = attempt(leader).finally(() => attempts.delete(sent));
      attempts.add(sent);
      const repeatAt = Math.min(clock.now() + attemptMs, deadline);
      await (call.isRepeatable ? settledBy(clock, repeatAt, Promise.race(attempts)) : sent);
    }
    if (ended === undefined) await sleep(clock, retryMs, deadline);
  }
  // The remaining attempts time out now, and determine whether the call may have had an effect.
  if (ended === undefined) await Promise.all(attempts);
  if (ended !== undefined && 'result' in ended) return ended.result;
  const cause = rejection ?? replica.slowness?.description;
  throw ended?.error ?? unanswered ?? new NoLeaderError(replica.config.name, clock.now() - began, { cause });
}
