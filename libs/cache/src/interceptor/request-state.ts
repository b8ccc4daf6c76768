import { types } from 'node:util';

import type { InspectedApplication } from '../serving/inspected-application.js';
import { jsonOf, type Exposure } from '../serving/response/representation.js';
import { fastifyCookiesOf, sessionDataOf } from '../integrations/deferred-cookies.js';
import { languageContext } from '../integrations/nestjs-i18n.js';

type Properties = Readonly<Record<PropertyKey, unknown>>;

/** The properties of a request that are private by convention, or that Node.js changes while the handler runs. */
const internalProperty = /^(_|complete$|aborted$)/;

/**
 * A snapshot of the state that a handler can leave for the code that runs after it. A hit repeats only the result, the
 * status and the headers, so a response must not be shared if its handler has changed that state.
 */
export class RequestState {
  private readonly request: object;
  private readonly response: unknown;
  private readonly cookies: ReadonlySet<unknown>;
  private readonly locals: ReadonlyMap<string, unknown> | undefined;

  constructor(
    private readonly application: InspectedApplication,
    { request, response }: { readonly request: object; readonly response: unknown },
    exposure: Exposure,
    /** Present behind a public route's interceptors, which often give the handler an object on the request to fill in. */
    private readonly beforeInterceptors?: { readonly state: RequestState | undefined },
  ) {
    this.request = request;
    this.response = response;
    this.cookies = new Set(this.deferredCookies());
    // Locals matter only if a template or other code receives the result after the cache.
    this.locals = exposure === 'value' ? this.currentLocals() : undefined;
  }

  hasNewCookie(): boolean {
    return this.deferredCookies().some((each) => !this.cookies.has(each));
  }

  /** Returns the names of the values that have changed since the snapshot, such as `request.total`. */
  changedLocals(ignored: readonly string[]): readonly string[] {
    const before = this.locals;
    if (before === undefined) return [];
    const now = this.currentLocals();
    const harmless = [languageContext, ...ignored];
    const changed = [...now.keys(), ...before.keys()]
      .filter((name) => !Object.is(before.get(name), now.get(name)))
      .filter((name) => !harmless.some((each) => name === each || name.startsWith(`${each}.`)));
    return [...new Set([...changed, ...(this.beforeInterceptors?.state?.changedLocals(ignored) ?? [])])];
  }

  private deferredCookies(): readonly unknown[] {
    return [jsonOf(sessionDataOf(this.request)), ...fastifyCookiesOf(this.response)];
  }

  /** Returns the properties of the request, of `res.locals`, of the request's contexts and of the plain data in them. */
  private currentLocals(): ReadonlyMap<string, unknown> {
    const found = new Map<string, unknown>();
    const add = (name: string, value: unknown, hasParts: boolean): void => {
      found.set(name, value);
      if (hasParts && isPlainData(value))
        for (const [part, each] of entriesOf(value)) found.set(`${name}.${part}`, each);
    };
    for (const [name, value] of Object.entries(this.request))
      if (!internalProperty.test(name)) add(`request.${name}`, value, this.beforeInterceptors !== undefined);
    const locals = ['res.locals', (Object(this.response) as Properties)['locals']] as const;
    for (const [place, context] of [locals, ...this.application.contextsOf(this.request)])
      for (const [name, value] of entriesOf(context)) add(`${place}.${name}`, value, true);
    return found;
  }
}

/** Returns the entries of a map, or the own properties of an object. Getters and proxies are skipped: they may throw. */
function entriesOf(holder: unknown): readonly (readonly [name: string, value: unknown])[] {
  if (typeof holder !== 'object' || holder === null || types.isProxy(holder)) return [];
  if (holder instanceof Map)
    return [...holder].filter((entry): entry is [string, unknown] => typeof entry[0] === 'string');
  return Object.keys(holder).map((name) => [name, Object.getOwnPropertyDescriptor(holder, name)?.value]);
}

function isPlainData(value: unknown): value is object {
  if (types.isProxy(value)) return false;
  return (
    Array.isArray(value) || value instanceof Map || (value as object | null | undefined)?.constructor?.name === 'Object'
  );
}
