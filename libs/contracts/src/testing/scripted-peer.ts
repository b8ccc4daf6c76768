import type { TransportCall } from '../transport/http-transport.js';

/** How a fake HTTP server (`ScriptedPeer`) handles one request. */
export type PeerAnswer =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly headers?: Readonly<Record<string, string>>;
      /** A JSON body. With an error status, its content type is `application/problem+json`. */
      readonly json?: unknown;
      readonly body?: Uint8Array;
    }
  /** Refuses the connection, as when no process listens. */
  | { readonly kind: 'refuse_connection' }
  /** The connection breaks before the response starts. */
  | { readonly kind: 'break_connection' }
  /** The connection breaks in the middle of the response body. */
  | { readonly kind: 'break_answer' }
  /** The peer never responds. */
  | { readonly kind: 'stay_silent' }
  /** The peer sends the response headers, but never completes the body. */
  | { readonly kind: 'stall_answer' };

export interface SeenCall {
  readonly method: TransportCall['method'];
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
}

/** A function that decides how the peer handles a call. It may be asynchronous. */
export type ScriptedPeer = (call: SeenCall) => PeerAnswer | Promise<PeerAnswer>;

export function renderResponse(response: Extract<PeerAnswer, { kind: 'answer' }>): {
  status: number;
  headers: Record<string, string>;
  body: Buffer;
} {
  const body =
    response.json === undefined ? Buffer.from(response.body ?? []) : Buffer.from(JSON.stringify(response.json));
  const type = response.status >= 400 ? 'application/problem+json' : 'application/json';
  const typed: Record<string, string> = response.json === undefined ? {} : { 'content-type': type };
  return { status: response.status, headers: { ...typed, ...response.headers }, body };
}
