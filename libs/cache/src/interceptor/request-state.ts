import { jsonOf, type Exposure } from '../serving/response/representation.js';
import { nodeRequestOf } from './node-request.js';

type Properties = Readonly<Record<PropertyKey, unknown>>;

/** The properties of a request that are private by convention, or that Node.js changes while the handler runs. */
const internalProperty = /^(_|complete$|aborted$)/;

/**
 * A snapshot of the state that a handler can leave for the code that runs after it. A hit repeats only the result, the
 * status and the headers, so a response must not be shared if its handler has changed that state.
 */
export class RequestState {
  private readonly cookies: ReadonlySet<unknown>;
  private readonly locals: readonly unknown[] | undefined;

  constructor(
    private readonly request: object,
    private readonly response: unknown,
    exposure: Exposure,
  ) {
    this.cookies = new Set(this.deferredCookies());
    // Locals matter only if a template or other code receives the result after the cache.
    this.locals = exposure === 'value' ? this.currentLocals() : undefined;
  }

  /** Returns what has changed since the snapshot was taken, as the reason not to share the response. */
  change(): 'set-cookie' | 'locals' | undefined {
    if (this.deferredCookies().some((each) => !this.cookies.has(each))) return 'set-cookie';
    return this.locals === undefined || isSame(this.locals, this.currentLocals()) ? undefined : 'locals';
  }

  /** Session middleware and `@fastify/cookie` write `Set-Cookie` only when the response is sent. */
  private deferredCookies(): readonly unknown[] {
    const session = (this.request as Properties)['session'] ?? (nodeRequestOf(this.request) as Properties)['session'];
    const reply = Object(this.response) as Properties;
    const symbol = Object.getOwnPropertySymbols(reply).find((each) => each.description === 'fastify.reply.setCookies');
    const cookies = (symbol && reply[symbol]) as Partial<ReadonlyMap<string, unknown>> | null | undefined;
    // The middleware itself moves the expiry in `session.cookie` forward.
    return [jsonOf({ ...(session as object | undefined), cookie: undefined }), ...(cookies?.values?.() ?? [])];
  }

  /** Returns the names and values of the request, of `res.locals` and of the plain objects in it, as one flat list. */
  private currentLocals(): readonly unknown[] {
    const locals = (Object(this.response) as Properties)['locals'] ?? {};
    return [
      ...Object.entries(this.request).filter(([name]) => !internalProperty.test(name)),
      ...[locals, ...Object.values(locals).filter(isPlainData)].flatMap((each) => Object.entries(each)),
    ].flat();
  }
}

function isPlainData(value: unknown): value is object {
  return Array.isArray(value) || (value as object | null | undefined)?.constructor?.name === 'Object';
}

function isSame(before: readonly unknown[], after: readonly unknown[]): boolean {
  return before.length === after.length && before.every((each, offset) => Object.is(each, after[offset]));
}
