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
  private readonly locals: ReadonlyMap<string, unknown> | undefined;

  constructor(
    private readonly request: object,
    private readonly response: unknown,
    exposure: Exposure,
  ) {
    this.cookies = new Set(this.deferredCookies());
    // Locals matter only if a template or other code receives the result after the cache.
    this.locals = exposure === 'value' ? this.currentLocals() : undefined;
  }

  hasNewCookie(): boolean {
    return this.deferredCookies().some((each) => !this.cookies.has(each));
  }

  /** Returns the name of a value that has changed since the snapshot, such as `request.total`. */
  changedLocal(): string | undefined {
    const before = this.locals;
    if (before === undefined) return undefined;
    const now = this.currentLocals();
    return [...now.keys(), ...before.keys()].find((name) => !Object.is(before.get(name), now.get(name)));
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

  /** Returns the properties of the request, of `res.locals` and of the plain objects in it. */
  private currentLocals(): ReadonlyMap<string, unknown> {
    const found = new Map<string, unknown>();
    for (const [name, value] of Object.entries(this.request))
      if (!internalProperty.test(name)) found.set(`request.${name}`, value);
    for (const [name, value] of Object.entries((Object(this.response) as Properties)['locals'] ?? {})) {
      found.set(`res.locals.${name}`, value);
      if (isPlainData(value))
        for (const [inner, each] of Object.entries(value)) found.set(`res.locals.${name}.${inner}`, each);
    }
    return found;
  }
}

function isPlainData(value: unknown): value is object {
  return Array.isArray(value) || (value as object | null | undefined)?.constructor?.name === 'Object';
}
