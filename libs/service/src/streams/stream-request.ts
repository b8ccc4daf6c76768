import { type IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

import { streamCallerKey } from '../auth/stream-caller.js';

/** A call received over a persistent connection between two services. It matches `HostedCall` of @quorumkit/leader. */
export interface ArrivedCall {
  /** The id of the calling process, which was authenticated when the stream was opened. */
  readonly caller: string;
  readonly connection: Duplex;
  /** The method, request target and headers of the call, encoded as JSON. */
  readonly head: string;
  readonly body: Buffer;
  /** Sends the response. `head` holds its status and headers, encoded as JSON. */
  answer(head: string, body?: Uint8Array): void;
}

/** Presents a call from a stream as the `IncomingMessage` that Node's HTTP server would create for it. */
export class StreamRequest extends IncomingMessage {
  readonly [streamCallerKey]: string;

  static {
    // Override the inherited getter, which returns only the headers that Node's HTTP parser has read.
    Object.defineProperty(this.prototype, 'headersDistinct', {
      get(this: StreamRequest): NodeJS.Dict<string[]> {
        const distinct = Object.create(null) as NodeJS.Dict<string[]>;
        const { rawHeaders } = this;
        for (let at = 0; at < rawHeaders.length; at += 2)
          (distinct[String(rawHeaders[at])] ??= []).push(String(rawHeaders[at + 1]));
        return distinct;
      },
    });
  }

  constructor({ caller, connection, head, body }: ArrivedCall) {
    super(connection as Socket);
    const [method, url, headers] = JSON.parse(head) as [string, string, IncomingHttpHeaders];
    headers.host ??= 'localhost';
    this[streamCallerKey] = caller;
    this.method = method;
    this.url = url;
    this.headers = headers;
    this.httpVersion = '1.1';
    this.httpVersionMajor = 1;
    this.httpVersionMinor = 1;
    this.complete = true;
    if (body.length > 0) {
      headers['content-length'] = String(body.length);
      this.push(body);
    }
    this.push(null);
    for (const name in headers) this.rawHeaders.push(name, String(headers[name]));
  }

  /** Does nothing, as the body is already buffered. The inherited method would resume the shared connection. */
  override _read(): void {
    return undefined;
  }

  /** The inherited method would close the connection, and with it all other calls of the stream. */
  override _destroy(_error: Error | null, done: (error?: Error | null) => void): void {
    done();
  }
}
