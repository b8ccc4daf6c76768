import type { HttpTransport, TransportResponse, TransportCall, TransportOptions } from '../transport/http-transport.js';
import {
  errorBeforeSending,
  prepareCall,
  type PreparedCall,
  prepareRetry,
  responseBytesMaxDefault,
} from '../transport/prepare-call.js';
import {
  CallAbortedError,
  type CallTarget,
  ConnectionFailedError,
  DeadlineExceededError,
  UnexpectedAnswerError,
} from '../transport/transport-error.js';
import { unreachable } from '../unreachable.js';

import { renderResponse, type ScriptedPeer, type SeenCall } from './scripted-peer.js';

/**
 * An in-memory transport for tests, in which a function acts as the peer. `calls` records the calls that the peer
 * received. If the peer stays silent, the call fails immediately with `DeadlineExceededError`, so tests do not wait.
 */
export class MemoryTransport implements HttpTransport {
  readonly calls: SeenCall[] = [];
  private readonly options: TransportOptions;
  private isClosed = false;

  constructor(
    private readonly peer: ScriptedPeer,
    private readonly receiver = 'memory',
    options: Pick<TransportOptions, 'sign' | 'answerBytesMax'> = {},
  ) {
    this.options = { ...options, baseUrl: 'http://memory', receiver };
  }

  async request(call: TransportCall): Promise<TransportResponse> {
    const target: CallTarget = { method: call.method, path: call.path, receiver: this.receiver };
    const error = errorBeforeSending(call, target, { isClosed: this.isClosed });
    if (error !== undefined) throw error;
    const response = await this.exchange(call, prepareCall(call, this.options), target);
    const retry = response.status === 401 ? prepareRetry(call, this.options, response.headers) : undefined;
    return retry === undefined ? response : this.exchange(call, retry, target);
  }

  private async exchange(
    call: TransportCall,
    { body, headers }: PreparedCall,
    target: CallTarget,
  ): Promise<TransportResponse> {
    const seen: SeenCall = { method: call.method, path: call.path, headers, body: Buffer.from(body ?? []) };
    this.calls.push(seen);
    const response = await this.peer(seen);
    if (call.signal?.aborted === true)
      throw new CallAbortedError(target, { definite: false, cause: call.signal.reason });
    switch (response.kind) {
      case 'refuse_connection':
        throw new ConnectionFailedError(target, { definite: true, cause: new Error('connection refused') });
      case 'break_connection':
      case 'break_answer':
        throw new ConnectionFailedError(target, { definite: false, cause: new Error('connection reset') });
      case 'stay_silent':
      case 'stall_answer':
        throw new DeadlineExceededError(target, { deadlineMs: call.deadlineMs, definite: false });
      case 'answer':
        return this.bounded(renderResponse(response), target);
      default:
        return unreachable(response);
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }

  private bounded(response: TransportResponse, target: CallTarget): TransportResponse {
    const bytesMax = this.options.answerBytesMax ?? responseBytesMaxDefault;
    if (response.body.length <= bytesMax) return response;
    throw new UnexpectedAnswerError(target, {
      status: response.status,
      reason: `its body is longer than ${bytesMax} bytes`,
      definite: false,
    });
  }
}
