import type { Leader } from '@quorumkit/leader';
import {
  CallAbortedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportCall,
  type TransportResponse,
} from '@toystore/contracts';
import { callLeader } from './call-leader.js';
import type { GroupConnection } from './group-connection.js';

/**
 * Returns a transport to the only catalog, or to the leader of several. Unlike other transports, it may send a call more
 * than once. That is safe because every catalog request is idempotent: each sale, for example, has an id.
 */
export function leaderTransport(catalogs: GroupConnection<HttpTransport>): HttpTransport {
  if (!catalogs.hasStandbys) return catalogs.replica(catalogs.lastLeader);
  const send = (leader: Leader, call: TransportCall): Promise<TransportResponse> =>
    catalogs.replica(leader).request(call);
  return {
    async request(call) {
      try {
        return await callLeader(catalogs, call, send);
      } catch (error) {
        throw asTransportError(error, call);
      }
    },
    close: () => catalogs.close(),
  };
}

/** Converts the errors of `LeaderDirectory`, because the callers of a transport handle only transport errors. */
function asTransportError(cause: unknown, { method, path, deadlineMs, signal }: TransportCall): unknown {
  const target = { method, path, receiver: 'catalog' };
  if (signal?.aborted === true) return new CallAbortedError(target, { definite: false, cause });
  const { code, definite } = Object(cause) as { readonly code?: unknown; readonly definite?: unknown };
  if (code !== 'NO_LEADER' && code !== 'ATTEMPT_TIMEOUT') return cause;
  return new DeadlineExceededError(target, { deadlineMs, definite: definite === true, cause });
}
