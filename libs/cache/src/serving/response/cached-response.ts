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
  /** The headers that the handler appended to. Only its part is stored, because the rest may differ for each request. */
  readonly appended?: readonly string[];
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

  /** Whether the headers have been sent, for example by the handler itself or after a timeout in an outer interceptor. */
  get isSent(): boolean {
    const { raw = this.given } = Object(this.given) as { readonly raw?: unknown };
    return (Object(raw) as { readonly headersSent?: boolean }).headersSent === true;
  }

  /** Whether the handler has been started. */
  get hasBegun(): boolean {
    return this.before !== undefined;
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
    if (before === undefined || response === undefined || this.isSent) return;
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
    const appended: string[] = [];
    for (const name of Object.keys({ ...before.headers, ...now.headers })) {
      const [earlier, value] = [before.headers[name], now.headers[name]];
      if (isSame(earlier, value)) continue;
      // The cache evaluates `Vary` and `Cache-Control`, so it needs their whole values.
      const part = name === 'vary' || name === 'cache-control' ? undefined : appendedPart(earlier, value);
      if (part !== undefined) appended.push(name.toLowerCase());
      headers.set(name.toLowerCase(), part ?? value);
    }
    const status = now.status === before.status ? undefined : now.status;
    this.isUntouched = status === undefined && headers.size === 0;
    return this.isUntouched ? undefined : { status, headers, ...(appended.length > 0 && { appended }) };
  }

  /** Applies a cached entry's status and headers to this response. */
  replay({ status, headers, appended }: CachedResponse): void {
    const { response } = this;
    if (response === undefined) return;
    if (status !== undefined) response.statusCode = status;
    for (const [name, value] of headers) {
      const own = name === 'vary' || appended?.includes(name) === true ? response.getHeaders()[name] : undefined;
      response.removeHeader(name);
      if (value !== undefined) this.setHeader(name, own === undefined ? value : combined(name, own, value));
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

/** Returns what follows `earlier` in `value`, as further header lines or as further members of a list. */
function appendedPart(earlier: HeaderValue | undefined, value: HeaderValue | undefined): HeaderValue | undefined {
  if (earlier === undefined) return undefined;
  const lines = [earlier].flat();
  if (Array.isArray(value))
    return lines.every((line, offset) => line === value[offset]) ? value.slice(lines.length) : undefined;
  const start = `${String(earlier)}, `;
  return typeof value === 'string' && value.startsWith(start) ? value.slice(start.length) : undefined;
}

function combined(name: string, own: HeaderValue, stored: HeaderValue): HeaderValue {
  if (name === 'vary') return mergedVary(own, String(stored));
  return Array.isArray(stored) ? [own, stored].flat().map(String) : `${String(own)}, ${String(stored)}`;
}

function isSame(a: HeaderValue | undefined, b: HeaderValue | undefined): boolean {
  return (
    a === b || (a !== undefined && b !== undefined && String(a) === String(b) && Array.isArray(a) === Array.isArray(b))
  );
}
