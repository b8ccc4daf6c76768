// Session middleware and `@fastify/cookie` write `Set-Cookie` only when the response is sent.

/** Returns the data of the request's session. The middleware itself moves the expiry in `session.cookie` forward. */
export function sessionDataOf(request: object): object {
  const { session, raw } = request as { readonly session?: object; readonly raw?: { readonly session?: object } };
  return { ...(session ?? raw?.session), cookie: undefined };
}

/** Returns the cookies that `setCookie` of `@fastify/cookie` has added to the reply so far. */
export function fastifyCookiesOf(response: unknown): Iterable<unknown> {
  const reply = Object(response) as Readonly<Record<symbol, unknown>>;
  const symbol = Object.getOwnPropertySymbols(reply).find((each) => each.description === 'fastify.reply.setCookies');
  const cookies = (symbol && reply[symbol]) as Partial<ReadonlyMap<string, unknown>> | null | undefined;
  return cookies?.values?.() ?? [];
}
