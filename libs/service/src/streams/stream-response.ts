import { type OutgoingHttpHeader, type OutgoingHttpHeaders, ServerResponse } from 'node:http';

import type { ArrivedCall, StreamRequest } from './stream-request.js';

type Headers = OutgoingHttpHeaders | OutgoingHttpHeader[];
type Callback = () => void;

/** Collects what an application writes to its response, and sends it as one frame on the stream when it ends. */
export class StreamResponse extends ServerResponse {
  private readonly chunks: Uint8Array[] = [];
  private sentHeaders: OutgoingHttpHeaders | undefined;

  constructor(
    request: StreamRequest,
    private readonly call: ArrivedCall,
  ) {
    super(request);
  }

  override writeHead(status: number, messageOrHeaders?: string | Headers, headers?: Headers): this {
    const given = typeof messageOrHeaders === 'string' ? headers : messageOrHeaders;
    const all = this.getHeaders();
    // Node also accepts a flat list of names and values.
    if (Array.isArray(given))
      for (let at = 0; at < given.length; at += 2) all[String(given[at]).toLowerCase()] = given[at + 1];
    else for (const name in given) all[name.toLowerCase()] = given[name];
    this.statusCode = status;
    this.sentHeaders = all;
    return this;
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

  /** Over HTTP the caller would see a broken connection. Here it receives 500, which also leaves the outcome unknown. */
  override destroy(): this {
    if (!this.finished) this.send('[500,{}]');
    return this;
  }

  private collect(chunk: unknown, encoding: unknown): void {
    if (this.sentHeaders === undefined) this.writeHead(this.statusCode);
    if (chunk instanceof Uint8Array) this.chunks.push(chunk);
    else if (typeof chunk === 'string')
      this.chunks.push(Buffer.from(chunk, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8'));
  }

  private send(head: string, body?: Uint8Array): void {
    // Node derives `writableEnded` from this property.
    this.finished = true;
    this.call.answer(head, body);
    // As over HTTP, 'finish' means that the response has left the process. A stream writes before the next turn.
    setImmediate(() => {
      this.emit('finish');
      this.emit('close');
    });
  }
}

function isCallback(value: unknown): value is Callback {
  return typeof value === 'function';
}
