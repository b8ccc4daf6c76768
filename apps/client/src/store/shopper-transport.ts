import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  type HttpTransport,
  type TransportResponse,
  type TransportCall,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import * as http from 'node:http';
import * as https from 'node:https';

const responseBytesMaxDefault = 16 * 1024 * 1024;
const longestTimerMs = 2 ** 31 - 1;
/** An idle connection is closed after this time, which is before the store's servers close it (75 s). */
const keepAliveMs = 60_000;

/**
 * One shopper's keep-alive connection. It capitalizes header names as curl does, because hand-written servers often
 * match them case-sensitively. undici cannot do that for `Host`, `Connection` and `Content-Length`.
 */
export class ShopperTransport implements HttpTransport {
  private readonly url: URL;
  private readonly protocol: typeof http | typeof https;
  private readonly agent: http.Agent;
  private isClosed = false;

  constructor(
    url: string,
    private readonly responseBytesMax: number = responseBytesMaxDefault,
  ) {
    this.url = new URL(url);
    if (!/^https?:$/.test(this.url.protocol) || `${this.url.pathname}${this.url.search}${this.url.hash}` !== '/')
      throw new TypeError(`The store's URL must be http(s)://host:port without a path, but it is '${url}'.`);
    this.protocol = this.url.protocol === 'https:' ? https : http;
    this.agent = new this.protocol.Agent({ keepAlive: true, maxSockets: 1, timeout: keepAliveMs });
  }

  async request(call: TransportCall): Promise<TransportResponse> {
    const { method, path, signal, deadlineMs } = call;
    const target = { method, path, receiver: 'the store' };
    // Until the request has a connection, the store cannot have received it.
    let definite = true;
    if (signal?.aborted === true) throw new CallAbortedError(target, { definite, cause: signal.reason });
    if (!(deadlineMs > 0)) throw new DeadlineExceededError(target, { deadlineMs, definite });
    if (this.isClosed) throw new ConnectionFailedError(target, { definite, cause: 'the transport is closed' });
    const request = this.send(call, () => (definite = false));
    return new Promise((resolve, reject) => {
      const cleanUp = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', onAbort);
      };
      const fail = (error: Error): void => {
        cleanUp();
        reject(error);
        request.destroy();
      };
      const onAbort = (): void => fail(new CallAbortedError(target, { definite, cause: signal?.reason }));
      const onDeadline = (): void => fail(new DeadlineExceededError(target, { deadlineMs, definite }));
      let received: http.IncomingMessage | undefined;
      const onError = (cause: Error): void => {
        // Surplus bytes or a reset after a complete response do not invalidate that response.
        if (received?.complete !== true) fail(new ConnectionFailedError(target, { definite, cause }));
      };
      const timer = setTimeout(onDeadline, Math.min(deadlineMs, longestTimerMs));
      signal?.addEventListener('abort', onAbort);
      request.on('error', onError).on('response', (response) => {
        received = response;
        const { statusCode: status = 0, headers } = response;
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('error', onError).on('data', (chunk: Buffer) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes <= this.responseBytesMax) return;
          const reason = `its body is longer than ${this.responseBytesMax} bytes`;
          fail(new UnexpectedAnswerError(target, { status, reason, definite: false }));
        });
        response.on('end', () => {
          cleanUp();
          resolve({ status, headers, body: Buffer.concat(chunks) });
        });
      });
    });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.agent.destroy();
  }

  private send({ method, path, headers = {}, body }: TransportCall, onConnected: () => void): http.ClientRequest {
    const request = this.protocol.request(this.url, { method, path, agent: this.agent });
    for (const [name, value] of Object.entries(headers)) request.setHeader(capitalized(name), value);
    if (body !== undefined) request.setHeader('Content-Length', Buffer.byteLength(body));
    // Node.js would otherwise reuse the connection unless the response also announces that it closes.
    if (headers['connection'] === 'close') request.shouldKeepAlive = false;
    const connectEvent = this.protocol === https ? 'secureConnect' : 'connect';
    request.once('socket', (socket) =>
      socket.pending ? socket.prependOnceListener(connectEvent, onConnected) : onConnected(),
    );
    return request.end(body);
  }
}

function capitalized(headerName: string): string {
  return headerName.replace(/\b[a-z]/g, (letter) => letter.toUpperCase());
}
