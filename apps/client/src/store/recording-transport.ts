import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportResponse,
  type TransportCall,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { excerpt } from '../report/printable.js';
import type { Failure } from './failure-log.js';

const bodyBytesExaminedMax = 8_192;
/** A body is binary if more than this fraction of its characters is undecodable or a control character. */
const binaryFractionMin = 0.3;

/** Remembers the last request and its response, because the typed clients discard the status and the body. */
export class RecordingTransport implements HttpTransport {
  private last: { readonly call: TransportCall; response?: TransportResponse } | undefined;

  constructor(private readonly transport: HttpTransport) {}

  async request(call: TransportCall): Promise<TransportResponse> {
    const exchange: typeof this.last = { call };
    this.last = exchange;
    exchange.response = await this.transport.request(call);
    return exchange.response;
  }

  close(): Promise<void> {
    return this.transport.close();
  }

  /** Whether the last response came from a cache, or undefined if it has no `Cache-Status` (RFC 9211). */
  wasCacheHit(): boolean | undefined {
    const status = this.last?.response?.headers['cache-status'];
    return status === undefined ? undefined : /; *hit *([;,]|$)/.test(String(status));
  }

  /**
   * Describes the last request as a failure. `error` is the error with which the typed client rejected, if any. Returns
   * undefined if the client itself aborted the request.
   */
  lastFailure(error?: unknown): Failure | undefined {
    if (this.last === undefined || error instanceof CallAbortedError) return undefined;
    const { call, response } = this.last;
    const sent = call.body === undefined ? '' : ` ${Buffer.from(call.body).toString()}`;
    const isSelfExplanatory = error === undefined || (response !== undefined && response.status >= 300);
    return {
      request: excerpt(`${call.method} ${call.path}${sent}`),
      status: response?.status ?? (error instanceof UnexpectedAnswerError ? error.status : null),
      body: response === undefined ? null : describeBody(response.body),
      error: isSelfExplanatory ? null : excerpt(describeError(error)),
    };
  }
}

function describeBody(body: Buffer): string {
  const text = body.toString('utf8', 0, bodyBytesExaminedMax);
  const garbled = text.match(/(?!\s)[\p{Cc}\uFFFD]/gu)?.length ?? 0;
  return garbled > binaryFractionMin * text.length ? `(${body.length} bytes of binary data)` : excerpt(text);
}

function describeError(error: unknown): string {
  if (error instanceof DeadlineExceededError) return `no complete response within ${error.deadlineMs / 1_000} s`;
  if (error instanceof ConnectionFailedError) {
    const reason = error.cause instanceof Error ? error.cause.message : String(error.cause);
    return `${error.definite ? 'no connection' : 'the connection closed without a complete response'} (${reason})`;
  }
  return error instanceof Error ? error.message : String(error);
}
