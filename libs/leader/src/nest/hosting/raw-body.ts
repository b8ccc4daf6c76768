/** The maximum body size of a peer message, with room for an append batch (1 MiB) plus the largest entry (4 MiB). */
export const peerMessageBytesMax = 16 * 1024 * 1024;

interface RequestLike {
  readonly readableDidRead?: boolean;
  readonly body?: unknown;
  readonly rawBody?: unknown;
  /** The Node request that Fastify's request wraps. */
  readonly raw?: RequestStream;
}

type RequestStream = AsyncIterable<Buffer> & { readonly readableEnded?: boolean };

/** Returns whether `body` may be the empty object that body-parser 1 leaves on a request that it skips. */
export function isPlaceholder(body: unknown): boolean {
  return typeof body === 'object' && body !== null && !Buffer.isBuffer(body) && Object.keys(body).length === 0;
}

/** Returns the body as a parser has left it, or undefined if no parser has read it. */
export function parsedBody({ body, readableDidRead }: RequestLike): unknown {
  return readableDidRead === false && isPlaceholder(body) ? undefined : body;
}

/** Returns the raw bytes of the body if the application kept them, or undefined if it parsed and discarded them. */
export function storedBody(request: RequestLike): Buffer | undefined {
  if (Buffer.isBuffer(request.body)) return request.body;
  if (Buffer.isBuffer(request.rawBody)) return request.rawBody;
  return (parsedBody(request) ?? null) === null ? Buffer.alloc(0) : undefined;
}

/** Like `storedBody`, but reads the request stream if no parser has consumed it, as in Express without a raw parser. */
export async function readBody(request: RequestLike): Promise<Buffer | undefined> {
  const stream = request as unknown as RequestStream;
  const wasRead = parsedBody(request) !== undefined || request.raw !== undefined || stream.readableEnded !== false;
  if (wasRead) return storedBody(request);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > peerMessageBytesMax) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
