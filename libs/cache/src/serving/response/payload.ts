import { copyOf, measuredCopyOf, UncopyableError } from './copy.js';
import type { CachedResponse } from './cached-response.js';
import { jsonOf, type Representation } from './representation.js';
import { BufferedStream } from './streamed-body.js';

/** The callers of `get` that may receive a route's response. */
export interface Audience {
  /** Whether nothing but standard headers, such as `Accept`, has selected the response. */
  isGeneric(): boolean;
  /** Whether the route would serve the response to a client with this request's headers. */
  includes(request: object): boolean;
}

/** Whether the wrappers of the request that loaded a response have let other requests share it. */
export interface Approval {
  /** Undefined while those wrappers are running. */
  isGiven?: boolean;
  /** These are called at the decision. A promise would retain the request through its async context. */
  readonly waiting: (() => void)[];
}

/**
 * The content of an entry: a private copy of the value, and its serialized form once it has been requested over HTTP.
 */
export class Payload {
  representation?: Representation;
  /** @internal */
  audience: Audience | undefined;
  /** @internal */
  approval: Approval | undefined;
  /** @internal */
  readonly fingerprint: { digest?: string | undefined } = {};
  /**
   * The stored value. It must never be returned to a caller, because the caller could then modify it for all readers.
   */
  readonly held: unknown;
  /** The estimated memory of the payload, including the JSON in `representation`. */
  readonly bytes: number;

  /**
   * Set `mayBeJson` if only the framework's serializer will see the value. A value that cannot be copied is then stored
   * in its JSON form.
   *
   * @param response - The status and headers that the handler set.
   * @throws UncopyableError if the value cannot be copied.
   */
  constructor(
    value: unknown,
    readonly response?: CachedResponse,
    { mayBeJson = false } = {},
  ) {
    const { copy, bytes } = value instanceof BufferedStream ? measured(value) : snapshotOf(value, mayBeJson);
    this.held = copy;
    this.bytes = bytes;
  }

  /** Returns a new copy of the value on each access. */
  get value(): unknown {
    return this.held instanceof BufferedStream ? this.held.again() : copyOf(this.held, { isOfCopy: true });
  }
}

function measured(stream: BufferedStream): { readonly copy: unknown; readonly bytes: number } {
  return { copy: stream, bytes: stream.contents.reduce((sum, part) => sum + part.length, 0) };
}

function snapshotOf(value: unknown, mayBeJson: boolean): { readonly copy: unknown; readonly bytes: number } {
  try {
    // The JSON form of rows with MongoDB's IDs takes half the time and memory of their copy.
    return measuredCopyOf(value, { rejectsObjectIds: mayBeJson });
  } catch (error) {
    const json = error instanceof UncopyableError && mayBeJson ? jsonOf(value) : undefined;
    // Store the JSON form only for objects and arrays. A top-level string would be sent as plain text, without quotes.
    if (json === undefined || !/^[[{]/.test(json)) throw error;
    return measuredCopyOf(JSON.parse(json));
  }
}
