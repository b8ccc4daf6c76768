import { mergedVary } from './merged-vary.js';

export type HeaderValue = string | number | readonly string[];

/**
 * The status and headers that a handler set on its response. They are stored with the body and replayed on each hit.
 */
export interface CachedResponse {
  /** Undefined if the handler did not change the route's status. */
  readonly status: number | undefined;
  /** The headers by their lower-case names. The value is undefined for a header that the handler removed. */
  readonly headers: ReadonlyMap<string, HeaderValue | undefined>;
}

/** The members that this file needs from a Fastify reply or a Node.js (Express) response. */
interface AnyResponse {
  statusCode: number;
  getHeaders(): Readonly<Record<string, HeaderValue | undefined>>;
  removeHeader(name: string): unknown;
}

/** Sets a header through the application's HTTP adapter. */
export type SetHeader = (name: string, value: HeaderValue) => void;

interface ResponseSnapshot {
  readonly status: number;
  readonly headers: Readonly<Record<string, HeaderValue | undefined>>;
}

/**
 * Records the status and headers that are set on a response while the handler runs. It separates them from those that
 * were already there, such as CORS headers and session cookies, which each request gets independently of the cache.
 */
export class ResponseRecord {
  private before: ResponseSnapshot | undefined;
  /** True if the handler has finished without setting a status or a header. */
  private isUntouched = false;

  constructor(
    private readonly given: unknown,
    private readonly setHeader: SetHeader,
  ) {}

  /**
   * The response, or undefined if it lacks the required methods. The check runs on use, because most hits do not need
   * the response, and each property of an Express response is slow to look up.
   */
  private get response(): AnyResponse | undefined {
    const candidate = Object(this.given) as Partial<AnyResponse>;
    const isUsable = typeof candidate.getHeaders === 'function' && typeof candidate.removeHeader === 'function';
    return isUsable ? (candidate as AnyResponse) : undefined;
  }

  /** The current status of the response, or 200 if it has none. */
  get status(): number {
    return (Object(this.given) as Partial<AnyResponse>).statusCode ?? 200;
  }

  /** The `Vary` header as it was before the handler ran. */
  get varyBefore(): string {
    return String(this.before?.headers['vary'] ?? '');
  }

  /**
   * Call this before each run of the handler. The handler runs again if its load was invalidated, and this method then
   * restores the response to its original state.
   */
  begin(): void {
    this.isUntouched = false;
    if (this.before === undefined) this.before = this.snapshot();
    else this.restore();
  }

  /** Undoes the changes that the handler made to this request's response. */
  restore(): void {
    const { before } = this;
    const response = before === undefined || this.isUntouched ? undefined : this.response;
    if (before === undefined || response === undefined) return;
    const { status, headers } = this.changes() ?? { status: undefined, headers: new Map<string, HeaderValue>() };
    if (status !== undefined) response.statusCode = before.status;
    for (const name of headers.keys()) {
      response.removeHeader(name);
      const value = before.headers[name];
      if (value !== undefined) this.setHeader(name, value);
    }
  }

  /** Returns the status and headers that have changed since `begin`, or undefined if none have. */
  changes(): CachedResponse | undefined {
    const { before } = this;
    const now = before === undefined ? undefined : this.snapshot();
    if (before === undefined || now === undefined) return undefined;
    const headers = new Map<string, HeaderValue | undefined>();
    for (const name of Object.keys({ ...before.headers, ...now.headers }))
      if (!isSame(before.headers[name], now.headers[name])) headers.set(name.toLowerCase(), now.headers[name]);
    const status = now.status === before.status ? undefined : now.status;
    this.isUntouched = status === undefined && headers.size === 0;
    return this.isUntouched ? undefined : { status, headers };
  }

  /** Applies a cached entry's status and headers to this response. */
  replay({ status, headers }: CachedResponse): void {
    const { response } = this;
    if (response === undefined) return;
    if (status !== undefined) response.statusCode = status;
    for (const [name, value] of headers) {
      const vary = name === 'vary' && value !== undefined ? response.getHeaders()['vary'] : undefined;
      response.removeHeader(name);
      if (value !== undefined) this.setHeader(name, vary === undefined ? value : mergedVary(vary, String(value)));
    }
  }

  private snapshot(): ResponseSnapshot | undefined {
    const { response } = this;
    if (response === undefined) return undefined;
    const headers = { ...response.getHeaders() };
    // Array values are copied, because appending a header value mutates the array.
    for (const [name, value] of Object.entries(headers)) if (Array.isArray(value)) headers[name] = [...value];
    return { status: response.statusCode, headers };
  }
}

function isSame(a: HeaderValue | undefined, b: HeaderValue | undefined): boolean {
  return (
    a === b || (a !== undefined && b !== undefined && String(a) === String(b) && Array.isArray(a) === Array.isArray(b))
  );
}
