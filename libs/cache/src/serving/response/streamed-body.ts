import { Readable } from 'node:stream';

import { StreamableFile } from '@nestjs/common';

import { copierIfPossible, ownBytes } from './copy.js';

/** A response body that can be read only once: a file or a stream. */
export type StreamedBody = StreamableFile | Readable;

export function isStreamedBody(value: unknown): value is StreamedBody {
  return value instanceof StreamableFile || value instanceof Readable;
}

/**
 * Whether sending the body consumes it. This includes kinds that the cache never stores: web streams, web responses and
 * async generators.
 */
export function isReadOnce(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return value instanceof StreamableFile || Symbol.asyncIterator in value || isWebResponse(value);
}

function isWebResponse(value: object): value is Response {
  return Object.prototype.toString.call(value) === '[object Response]';
}

/** Destroys the source stream of a body that will never be read. */
export function destroyBody(body: unknown): void {
  if (isStreamedBody(body)) sourceOf(body).destroy();
}

/** A streamed body that has been buffered completely, so that it can be sent any number of times. */
export class BufferedStream {
  constructor(
    private readonly chunks: readonly (string | Uint8Array)[],
    private readonly like: StreamedBody,
    private readonly withSource = rebuilderOf(like) as Rebuilder,
  ) {}

  /** Returns a new stream or `StreamableFile`, whichever the route handler returned, with the buffered bytes. */
  again(): StreamedBody {
    const stream = sourceOf(this.like);
    return this.withSource(Readable.from(this.chunks, { objectMode: stream.readableObjectMode }));
  }

  /** The bytes that a client receives, however they were split into chunks, and the headers of a `StreamableFile`. */
  get asSent(): { readonly headers: object | undefined; readonly bytes: Buffer } {
    const headers = this.like instanceof StreamableFile ? this.like.getHeaders() : undefined;
    return { headers, bytes: Buffer.concat(this.chunks.map((chunk) => Buffer.from(chunk))) };
  }

  get bytes(): number {
    return this.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  }
}

/**
 * Buffers the body and returns a `BufferedStream`, if it can be copied and is no longer than `bytesMax`. Otherwise, this function returns
 * a body to send uncached, which starts with the chunks that were already read. If the stream has failed, that body
 * fails in the same place, because the framework cannot receive an error that has already been emitted.
 */
export async function bufferStream(body: StreamedBody, bytesMax: number): Promise<BufferedStream | StreamedBody> {
  const withSource = rebuilderOf(body);
  if (withSource === undefined) return body;
  const stream = sourceOf(body);
  const resumed = (read: readonly unknown[]): StreamedBody =>
    withSource(Readable.from(joined(read, stream), { objectMode: stream.readableObjectMode }));
  const announced = body instanceof StreamableFile ? (body.getHeaders().length ?? 0) : 0;
  if (announced > bytesMax || stream.destroyed) return body;
  const chunks: (string | Uint8Array)[] = [];
  let bytes = 0;
  for (;;) {
    const chunk: unknown = stream.read();
    if (chunk === null) {
      if (!stream.readableEnded && !stream.destroyed && stream.errored === null && (await hasMore(stream))) continue;
      return stream.readableEnded ? new BufferedStream(chunks, body, withSource) : resumed(chunks);
    }
    const isText = typeof chunk === 'string';
    if (isText || chunk instanceof Uint8Array) {
      chunks.push(isText ? chunk : ownBytes(chunk));
      bytes += Buffer.byteLength(chunk);
      if (bytes <= bytesMax) continue;
      chunks.pop();
    }
    return resumed([...chunks, chunk]);
  }
}

async function* joined(chunks: readonly unknown[], rest: Readable): AsyncGenerator<unknown, void> {
  yield* chunks;
  yield* rest as AsyncIterable<unknown>;
}

/** Resolves with true when the stream is readable, and with false when it has ended, failed or closed. */
function hasMore(stream: Readable): Promise<boolean> {
  return new Promise((resolve) => {
    const settle = (more: boolean) => () => {
      for (const [event, listener] of Object.entries(listeners)) stream.off(event, listener);
      resolve(more);
    };
    const listeners = { readable: settle(true), end: settle(false), error: settle(false), close: settle(false) };
    for (const [event, listener] of Object.entries(listeners)) stream.on(event, listener);
  });
}

function sourceOf(body: StreamedBody): Readable {
  return body instanceof StreamableFile ? body.getStream() : body;
}

/** Returns a body like the original, with another source. */
type Rebuilder = (source: Readable) => StreamedBody;

/** The fields that hold a file's source and its error handlers. Its options and a subclass's fields are copied. */
const rebuiltFields = Object.keys(new StreamableFile(Buffer.alloc(0))).filter((name) => name !== 'options');

/** Returns undefined for a subclass that has hidden state, or that transforms its source. */
function rebuilderOf(like: StreamedBody): Rebuilder | undefined {
  if (!(like instanceof StreamableFile)) return (source) => source;
  if (like.getStream !== StreamableFile.prototype.getStream) return undefined;
  const { errorHandler, errorLogger } = like;
  const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(like);
  for (const name of rebuiltFields) delete fields[name];
  const again = copierIfPossible(Object.create(Object.getPrototypeOf(like) as object, fields));
  if (again === undefined) return undefined;
  return (source) => {
    const copy = again() as StreamableFile;
    const rebuilt = new StreamableFile(source, copy.options).setErrorHandler(errorHandler).setErrorLogger(errorLogger);
    return Object.assign(copy, rebuilt);
  };
}
