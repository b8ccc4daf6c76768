import { measuredCopyOf } from './copy.js';
import { BufferedStream } from './streamed-body.js';

export type HeaderValue = string | number | readonly string[];

/** The headers in a route's `storeHeaders` that its method has set, by their lower-case names. */
export type StoredHeaders = ReadonlyMap<string, HeaderValue>;

/** The content of an entry: a private copy of the value. */
export class Payload {
  /**
   * The stored value. It must never be returned to a caller, because the caller could then modify it for all readers.
   */
  readonly held: unknown;
  /** The estimated memory of the payload. */
  readonly bytes: number;
  private readonly again: () => unknown;

  /** @throws UncopyableError if the value cannot be copied. */
  constructor(
    value: unknown,
    readonly headers?: StoredHeaders,
  ) {
    const { copy, bytes, again } =
      value instanceof BufferedStream
        ? { copy: value, bytes: value.bytes, again: value.again.bind(value) }
        : measuredCopyOf(value);
    this.held = copy;
    this.bytes = bytes;
    this.again = again;
  }

  /** Returns a new copy of the value on each access. */
  get value(): unknown {
    return this.again();
  }
}
