// Session middleware and `@fastify/cookie` write `Set-Cookie` only when the response is sent.

import { inspectProvider } from './inspect-provider.js';

/** Returns the JSON of the request's session. The middleware itself moves the expiry in `session.cookie` forward. */
export function sessionDataOf(request: object): unknown {
  const { raw, session = raw?.session } = request as {
    readonly session?: object;
    readonly raw?: { readonly session?: object };
  };
  return session && inspectProvider(() => JSON.stringify({ ...session, cookie: undefined }), undefined);
}

/** Returns the cookies that `setCookie` of `@fastify/cookie` has added to the reply so far. */
export function fastifyCookiesOf(response: unknown): Iterable<unknown> {
  const reply = Object(response) as Readonly<Record<symbol, unknown>>;
  if (!('setCookie' in reply)) return [];
  const symbol = Object.getOwnPropertySymbols(reply).find((each) => each.description === 'fastify.reply.setCookies');
  const cookies = (symbol && reply[symbol]) as Partial<ReadonlyMap<string, unknown>> | null | undefined;
  return cookies?.values?.() ?? [];
}
