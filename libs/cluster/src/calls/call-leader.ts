import type { Leader, LeaderDirectory } from '@quorumkit/leader';
import type { CallOptions, NotLeader, TransportResponse, Unavailable } from '@toystore/contracts';
import { failureKindOf, UnsettledAttemptError } from '@toystore/domain/frontend';

/** The response of a transport, or the result of a typed client. */
type AnyResponse = TransportResponse | { readonly kind: string };

/** The HTTP status with which a member responds when it is not the leader. */
const misdirected = 421;

/**
 * Sends a call to a group's leader. If that leader crashes, is partitioned or transfers leadership, the call is retried
 * at the next leader, within its deadline. It must be idempotent, because it is also retried after an unknown outcome.
 *
 * @param send - Makes one attempt. It receives `call` with the deadline and the signal of that attempt.
 * @throws The errors of `LeaderDirectory.call`.
 */
export function callLeader<Call extends CallOptions & { readonly deadlineMs: number }, Response extends AnyResponse>(
  group: Pick<LeaderDirectory, 'call'>,
  call: Call,
  send: (leader: Leader, attempt: Call) => Promise<Response>,
): Promise<Exclude<Response, NotLeader | Unavailable>> {
  return group.call(
    async (leader, { deadline, signal, isRepeat }) => {
      const response = await send(leader, { ...call, deadlineMs: deadline - performance.now(), signal, isRepeat });
      const rejection = rejectionIn(response);
      if (rejection !== undefined) throw new UnsettledAttemptError(leader.id, true, rejection);
      return response as Exclude<Response, NotLeader | Unavailable>;
    },
    {
      deadline: performance.now() + call.deadlineMs,
      signal: call.signal,
      retryIndeterminate: true,
      classify: failureKindOf,
    },
  );
}

/**
 * Returns why a member did not execute the call, if a retry may succeed. A transport's 503 is final, because its
 * caller decides whether to wait: an order is rejected immediately, for example, if the catalog cannot write.
 */
function rejectionIn(response: AnyResponse): string | undefined {
  if (!('kind' in response)) return response.status === misdirected ? 'not_leader' : undefined;
  return response.kind === 'not_leader' || response.kind === 'unavailable' ? response.kind : undefined;
}
