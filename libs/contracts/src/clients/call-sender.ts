import type { HttpTransport, TransportResponse, TransportCall } from '../transport/http-transport.js';
import type { CallTarget } from '../transport/transport-error.js';

/** The default deadline for a call of a typed client, in ms. */
export const callDeadlineMsDefault = 5000;

export interface CallOptions {
  /** The time limit for the whole call, including the response, in ms from now. Default 5000. */
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
  /** Whether the call repeats a late one, and so should use a new connection. */
  readonly isRepeat?: boolean;
  /** Additional request headers, with lower-case names. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** A response, with the call that it belongs to. */
export interface Exchanged {
  readonly response: TransportResponse;
  readonly target: CallTarget;
}

const jsonHeaders = { 'content-type': 'application/json' } as const;
const bytesHeaders = { 'content-type': 'application/octet-stream' } as const;

/** Sends JSON calls over a transport, and gives every call a deadline. */
export class CallSender {
  constructor(
    private readonly transport: HttpTransport,
    private readonly receiver: string,
    private readonly headers: Readonly<Record<string, string>> = {},
  ) {}

  get(path: string, options: CallOptions = {}): Promise<Exchanged> {
    return this.send({ method: 'GET', path }, options);
  }

  /** @param message - A `Uint8Array` is sent unchanged. Any other value is sent as JSON. */
  post(path: string, message: object, options: CallOptions = {}): Promise<Exchanged> {
    return message instanceof Uint8Array
      ? this.send({ method: 'POST', path, headers: bytesHeaders, body: message }, options)
      : this.send({ method: 'POST', path, headers: jsonHeaders, body: JSON.stringify(message) }, options);
  }

  async send(
    { method, path, headers, body }: Omit<TransportCall, 'deadlineMs'>,
    options: CallOptions = {},
  ): Promise<Exchanged> {
    const response = await this.transport.request({
      method,
      path,
      headers: { ...headers, ...this.headers, ...options.headers },
      body,
      deadlineMs: options.deadlineMs ?? callDeadlineMsDefault,
      signal: options.signal,
      isRepeat: options.isRepeat,
    });
    return { response, target: { method, path, receiver: this.receiver } };
  }
}
