import { type CatalogVersion, parseVersion } from '../verdict/catalog-version.js';

/** The parts of an HTTP response that a product reader needs. */
export interface ReadResponse {
  readonly status: number;
  /** Whether `Cache-Status` reports a hit in the frontend's cache. */
  readonly hit: boolean;
  /** The catalog version in the entity tag; undefined when there is none. */
  readonly version: CatalogVersion | undefined;
  readonly body: string;
}

/** The bytes are not an HTTP/1.1 response as a frontend sends it, so the rest of the stream cannot be parsed. */
export class UnreadableResponseError extends Error {
  override readonly name = 'UnreadableAnswerError';
  readonly code = 'unreadable-answer';
  readonly definite = false;
}

const headEnd = '\r\n\r\n';
const headBytesMax = 16 * 1024;
const bodyBytesMax = 64 * 1024;

/**
 * Parses the responses on one connection, however they are split into chunks. To handle a million responses quickly, it
 * requires `Content-Length`, which frontends always send, and ignores the headers that the checks do not use.
 */
export class ResponseStream {
  // Decoded as Latin-1, so that byte lengths can be used as string offsets.
  private pending = '';

  /** @throws UnreadableResponseError */
  push(chunk: Buffer): ReadResponse[] {
    this.pending += chunk.toString('latin1');
    const responses: ReadResponse[] = [];
    let at = 0;
    for (;;) {
      const bodyAt = this.pending.indexOf(headEnd, at) + headEnd.length;
      if (bodyAt < headEnd.length) break;
      const head = this.pending.slice(at, bodyAt);
      const length = contentLengthOf(head);
      if (this.pending.length < bodyAt + length) break;
      const body = this.pending.slice(bodyAt, bodyAt + length);
      responses.push({ status: statusOf(head), hit: isHit(head), version: parseVersion(fieldOf(head, 'etag')), body });
      at = bodyAt + length;
    }
    this.pending = this.pending.slice(at);
    if (this.pending.length > headBytesMax + bodyBytesMax) {
      throw new UnreadableResponseError(`A response is longer than ${headBytesMax + bodyBytesMax} bytes.`);
    }
    return responses;
  }
}

function statusOf(head: string): number {
  // The status line has the form `HTTP/1.1 200 OK`.
  const status = Number(head.slice(9, 12));
  if (!head.startsWith('HTTP/1.1 ') || !(status >= 200 && status <= 599)) {
    throw new UnreadableResponseError(`'${head.slice(0, 40)}' is not the start of an HTTP/1.1 response.`);
  }
  return status;
}

function contentLengthOf(head: string): number {
  const found = /\r\ncontent-length: (\d{1,6})\r\n/i.exec(head);
  const length = Number(found?.[1]);
  if (found === null || length > bodyBytesMax) {
    throw new UnreadableResponseError(`A response has no usable Content-Length: ${head.slice(0, 200)}`);
  }
  return length;
}

function isHit(head: string): boolean {
  return fieldOf(head, 'cache-status')?.includes('; hit') === true;
}

function fieldOf(head: string, name: string): string | undefined {
  const start = head.indexOf(`\r\n${name}: `);
  if (start < 0) return undefined;
  const from = start + name.length + 4;
  return head.slice(from, head.indexOf('\r\n', from));
}
