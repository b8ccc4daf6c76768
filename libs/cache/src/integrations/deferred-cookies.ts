// Session middleware and `@fastify/cookie` write `Set-Cookie` only when the response is sent.

import { inspectProvider } from './inspect-provider.js';

interface WithSession {
  readonly session?: { readonly data?: unknown } | null;
  readonly raw?: WithSession;
}

/** The properties that session middleware changes by itself: the cookie's expiry, and the session's ID. */
const ofMiddleware: readonly string[] = ['cookie', '__fastifySessionMetadata'];

/** Returns what the application has put into the request's session. */
export function sessionOf(request: object): object | undefined {
  const { raw, session = raw?.session } = request as WithSession;
  if (!session) return undefined;
  // `@fastify/secure-session` keeps the data outside its properties. `@fastify/session` has its own under symbols.
  const data = typeof session.data === 'function' ? (session as { data(): object }).data() : undefined;
  const entries = Object.entries({ ...session, ...data });
  return Object.fromEntries(
    entries.filter(([name, value]) => !ofMiddleware.includes(name) && typeof value !== 'function'),
  );
}

export function sessionJsonOf(request: object): string | undefined {
  return inspectProvider(() => JSON.stringify(sessionOf(request)), undefined);
}

/** Returns the cookies that `setCookie` of `@fastify/cookie` has added to the reply so far. */
export function fastifyCookiesOf(response: unknown): Iterable<unknown> {
  const reply = Object(response) as Readonly<Record<symbol, unknown>>;
  if (!('setCookie' in reply)) return [];
  const symbol = Object.getOwnPropertySymbols(reply).find((each) => each.description === 'fastify.reply.setCookies');
  const cookies = (symbol && reply[symbol]) as Partial<ReadonlyMap<string, unknown>> | null | undefined;
  return cookies?.values?.() ?? [];
}
