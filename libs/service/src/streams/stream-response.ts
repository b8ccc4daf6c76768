import { type OutgoingHttpHeader, type OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

import type { ArrivedCall, StreamRequest } from './stream-request.js';

type Headers = OutgoingHttpHeaders | OutgoingHttpHeader[];
type Callback = () => void;

/**
 * A `ServerResponse` for a request that arrived over a persistent, multiplexed connection. It buffers what the
 * application writes, and sends it as one frame. Middleware sees the same properties and events as over HTTP.
 */
export class StreamResponse extends ServerResponse {
  /** The responses of each connection that have not ended. */
  private static readonly pending = new WeakMap<Duplex, Set<StreamResponse>>();

  /** Node derives `closed` from this property. */
  declare private _closed: boolean;
  declare socket: Socket | null;
  private readonly chunks: Uint8Array[] = [];
  private readonly pending: Set<StreamResponse>;
  private sentHeaders: OutgoingHttpHeaders | undefined;
  private isFlushed = false;

  static {
    // Override the getter, because the inherited one reads a private flag that this class cannot set.
    Object.defineProperty(this.prototype, 'writableFinished', {
      get(this: StreamResponse): boolean {
        return this.isFlushed;
      },
    });
  }

  constructor(
    request: StreamRequest,
    private readonly call: ArrivedCall,
  ) {
    super(request);
    // Set the socket directly, because `assignSocket` would let Node write HTTP to the shared connection.
    this.socket = request.socket;
    this.pending = StreamResponse.pendingOn(call.connection).add(this);
  }

  private static pendingOn(connection: Duplex): Set<StreamResponse> {
    const known = this.pending.get(connection);
    if (known !== undefined) return known;
    const responses = new Set<StreamResponse>();
    this.pending.set(connection, responses);
    // Middleware such as on-finished adds listeners to the connection for each call in flight, which is not a leak.
    connection.setMaxListeners(0);
    connection.once('close', () => responses.forEach((response) => response.emitClose()));
    return responses;
  }

  override writeHead(status: number, messageOrHeaders?: string | Headers, headers?: Headers): this {
    // The inherited method validates and freezes the headers, and sets `headersSent` and `statusMessage`, without I/O.
    super.writeHead(status, messageOrHeaders as string | undefined, headers);
    const given = typeof messageOrHeaders === 'string' ? headers : (headers ?? messageOrHeaders);
    const stored = this.getHeaders();
    // `getHeaders` includes the headers passed to `writeHead` only if `setHeader` was called first, so merge both.
    this.sentHeaders = given === undefined ? stored : Object.assign(byLowerCaseName(given), stored);
    return this;
  }

  override flushHeaders(): void {
    if (!this.headersSent) this.writeHead(this.statusCode);
  }

  override write(chunk: unknown, encoding?: unknown, callback?: unknown): boolean {
    this.collect(chunk, encoding);
    const written = [encoding, callback].find(isCallback);
    if (written !== undefined) process.nextTick(written);
    return true;
  }

  override end(chunk?: unknown, encoding?: unknown, callback?: unknown): this {
    if (this.finished) return this;
    this.collect(chunk, encoding);
    const ended = [chunk, encoding, callback].find(isCallback);
    if (ended !== undefined) this.once('finish', ended);
    const { chunks } = this;
    this.send(
      JSON.stringify([this.statusCode, this.sentHeaders]),
      chunks.length === 1 ? chunks[0] : Buffer.concat(chunks),
    );
    return this;
  }

  /**
   * Responds with 500 instead of breaking the shared connection. Either way, the caller cannot know the outcome. The
   * response emits 'finish', because middleware would otherwise wait for the connection to close.
   */
  override destroy(): this {
    if (this.finished || this.destroyed) return this;
    this.statusCode = 500;
    this.send('[500,{}]');
    this.destroyed = true;
    return this;
  }

  /** Does nothing, as the response is buffered anyway. The inherited method would block the shared connection. */
  override cork(): void {
    return undefined;
  }

  override uncork(): void {
    return undefined;
  }

  private collect(chunk: unknown, encoding: unknown): void {
    if (!this.headersSent) this.writeHead(this.statusCode);
    if (chunk instanceof Uint8Array) this.chunks.push(chunk);
    else if (typeof chunk === 'string')
      this.chunks.push(Buffer.from(chunk, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8'));
  }

  private send(head: string, body?: Uint8Array): void {
    // Node derives `writableEnded` from this property.
    this.finished = true;
    // The connection has closed, so the response never finishes.
    if (this.destroyed) return;
    this.pending.delete(this);
    this.call.answer(head, body);
    this.emit('prefinish');
    // As over HTTP, 'finish' means that the response has left the process. The stream writes its frames before the next
    // turn of the event loop.
    setImmediate(() => {
      // Discard an unread body, as Node's HTTP server does, so that the request also ends and closes.
      if (!this.req.readableDidRead) this.req.resume();
      this.socket = null;
      this.isFlushed = true;
      this.emit('finish');
      this.emitClose();
    });
  }

  private emitClose(): void {
    this.destroyed = true;
    this._closed = true;
    this.emit('close');
  }
}

/** Accepts the three forms that `writeHead` accepts: an object, a flat list of names and values, and a list of pairs. */
function byLowerCaseName(given: Headers): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {};
  if (!Array.isArray(given)) {
    for (const name in given) headers[name.toLowerCase()] = given[name];
    return headers;
  }
  const list = Array.isArray(given[0]) ? given.flat() : given;
  for (let at = 0; at < list.length; at += 2) headers[String(list[at]).toLowerCase()] = list[at + 1];
  return headers;
}

function isCallback(value: unknown): value is Callback {
  return typeof value === 'function';
}
