import {
  type CallOptions,
  type FailureKind,
  type Leader,
  type LeaderDirectory,
  NotLeaderError,
} from '@quorumkit/leader';
import { classifyFailure } from '@quorumkit/leader/internal';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportResponse,
  type TransportCall,
} from '@toystore/contracts';

/** The HTTP status with which a catalog responds when it is not the leader. */
const misdirected = 421;

export interface CatalogGroupTransportOptions {
  readonly directory: Pick<LeaderDirectory, 'call'>;
  readonly connect: (catalog: { readonly id: string; readonly url: string }) => HttpTransport;
}

/**
 * The transport to a group of catalogs. It sends each call to the leader. If that leader crashes, is partitioned or
 * transfers leadership, it retries the call on the next leader, within the call's deadline.
 *
 * Unlike other transports, it may send a call more than once. That is safe because every catalog request is idempotent.
 * Each stock deduction, for example, has an id by which the catalog recognizes a duplicate.
 */
export class CatalogGroupTransport implements HttpTransport {
  /**
   * The transports by member id and URL. None is ever removed, because a group has only a few members over its
   * lifetime.
   */
  private readonly transports = new Map<string, HttpTransport>();

  constructor(private readonly options: CatalogGroupTransportOptions) {}

  async request(call: TransportCall): Promise<TransportResponse> {
    const target = { method: call.method, path: call.path, receiver: 'catalog' };
    const deadline = performance.now() + call.deadlineMs;
    const options: CallOptions = {
      deadline,
      retryIndeterminate: true,
      classify: failureKindOf,
      ...(call.signal && { signal: call.signal }),
    };
    try {
      return await this.options.directory.call(async (leader, { deadline, signal, isRepeat }) => {
        const deadlineMs = deadline - performance.now();
        const response = await this.transportTo(leader).request({ ...call, deadlineMs, signal, isRepeat });
        if (response.status === misdirected) throw new NotLeaderError(leader.id, undefined, leader.term);
        return response;
      }, options);
    } catch (error) {
      throw asTransportError(error, { target, call });
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.transports.values()].map((transport) => transport.close()));
  }

  private transportTo({ id, url }: Leader): HttpTransport {
    const name = `${id} ${url}`;
    const known = this.transports.get(name);
    if (known !== undefined) return known;
    const transport = this.options.connect({ id, url });
    this.transports.set(name, transport);
    return transport;
  }
}

/**
 * Classifies a failed attempt. A transport error is `definite` if nothing was sent. The call may be retried in either
 * case.
 */
function failureKindOf(error: unknown): FailureKind {
  if (error instanceof ConnectionFailedError || error instanceof DeadlineExceededError)
    return error.definite ? 'unreachable' : 'indeterminate';
  return classifyFailure(error);
}

/**
 * Converts the leader directory's errors to transport errors, which are the only errors that the callers of a transport
 * handle.
 */
function asTransportError(error: unknown, { target, call }: { target: CallTarget; call: TransportCall }): unknown {
  if (call.signal?.aborted === true) return new CallAbortedError(target, { definite: false, cause: error });
  const { code, definite } = Object(error) as { readonly code?: unknown; readonly definite?: unknown };
  if (code === 'NO_LEADER' || code === 'ATTEMPT_TIMEOUT')
    return new DeadlineExceededError(target, {
      deadlineMs: call.deadlineMs,
      definite: definite === true,
      cause: error,
    });
  return error;
}
