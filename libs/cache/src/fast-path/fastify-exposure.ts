import type { Exposure } from '../serving/response/representation.js';

type WithSymbols = Readonly<Record<symbol, unknown>>;

interface FastifyReply extends WithSymbols {
  readonly raw: object;
  readonly request: WithSymbols;
}

/** Fastify's private record of a route. It includes the hooks of all enclosing plugins, or null if there are none. */
interface RouteContext extends WithSymbols {
  readonly preSerialization?: readonly unknown[] | null;
  readonly onSend?: readonly { readonly name: string }[] | null;
  readonly schema?: { readonly response?: unknown };
}

/** Fastify gives each GET route a HEAD route with this `onSend` hook, which only drops the body. */
const headHook = 'bound headRouteOnSendHandler';

/**
 * Returns a function that finds what hooks, serializers and middleware can change in the body of a Fastify reply.
 * Fastify stores null for a hook or a serializer that is not set, so a private property that is missing counts as set.
 */
export function fastifyExposure(): (reply: FastifyReply) => Exposure {
  const contextOf = privateProperty('fastify.context');
  const serializerOf = privateProperty('fastify.reply.serializer');
  const defaultSerializerOf = privateProperty('fastify.replySerializerDefault');
  const routes = new Map<RouteContext | undefined, Exposure>();

  function ofRoute(context: RouteContext | undefined): Exposure {
    if (context?.preSerialization !== null || context.schema?.response !== undefined) return 'value';
    if (defaultSerializerOf(context) !== null) return 'value';
    return context.onSend === null || context.onSend?.every(({ name }) => name === headHook) === true
      ? 'nothing'
      : 'bytes';
  }

  return (reply) => {
    if (serializerOf(reply) !== null || Object.hasOwn(reply, 'send')) return 'value';
    const context = contextOf(reply.request) as RouteContext | undefined;
    let exposure = routes.get(context);
    if (exposure === undefined) routes.set(context, (exposure = ofRoute(context)));
    if (exposure !== 'nothing') return exposure;
    return Object.hasOwn(reply.raw, 'end') || Object.hasOwn(reply.raw, 'write') ? 'bytes' : 'nothing';
  };
}

/** Returns a function that reads a property by the description of its symbol, which it looks up only once. */
function privateProperty(description: string): (owner: WithSymbols) => unknown {
  let symbol: symbol | undefined;
  return (owner) => {
    symbol ??= Object.getOwnPropertySymbols(owner).find((each) => each.description === description);
    return symbol && owner[symbol];
  };
}
