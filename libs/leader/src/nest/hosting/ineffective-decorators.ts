import { METHOD_METADATA } from '@nestjs/common/constants.js';
import { leaderOnlyMetadata } from '../decorators/leader-only.guard.js';
import { forwardToLeaderMetadata } from '../http/forward-to-leader.decorator.js';

const namesLeader = 'use @LeaderOnly, whose error identifies the leader';

/**
 * The kinds of methods that other packages call directly, without an HTTP route. Each entry has the metadata key that
 * marks such a method, a description, and the recommended alternative.
 */
const calledWithoutRoute: readonly (readonly [metadata: string, what: string, instead: string])[] = [
  ['graphql:resolver_type', 'a GraphQL resolver', namesLeader],
  ['microservices:handler_type', 'a message handler', namesLeader],
  ['websockets:message_mapping', 'a message handler', namesLeader],
  ['SCHEDULER_TYPE', 'a @nestjs/schedule job', 'use @LeaderCron or @LeaderInterval'],
  ['EVENT_LISTENER_METADATA', 'an event handler', 'begin it with `if (!election.isLeader()) return;`'],
];
const calledWithoutGuards = calledWithoutRoute.filter(([, , instead]) => instead !== namesLeader);

export interface UselessForwarding {
  /** Messages about places where `@ForwardToLeader` has no effect at all. */
  readonly problems: readonly string[];
  /** Warnings about `@ForwardToLeader` controllers that also have non-HTTP handlers, which are not forwarded. */
  readonly warnings: readonly string[];
}

/**
 * Finds uses of `@ForwardToLeader` on methods that are not HTTP routes, which would silently run on a follower.
 *
 * @param methods - The methods of a provider or controller, by name.
 */
export function uselessForwarding(
  type: { readonly name: string },
  methods: ReadonlyMap<string, object>,
): UselessForwarding {
  const isRoute = (method: object): boolean => Reflect.hasMetadata(METHOD_METADATA, method);
  const others = [...methods].filter(([, method]) => !isRoute(method));
  const own = others.filter(([, method]) => Reflect.hasMetadata(forwardToLeaderMetadata, method));
  const problems = own.map(([name, method]) => useless(`${type.name}.${name}`, kindOf(method)));
  if (!Reflect.hasMetadata(forwardToLeaderMetadata, type)) return { problems, warnings: [] };
  const called = others.filter((other) => !own.includes(other) && kindOf(other[1]) !== undefined);
  const ofClass = called.map(([name, method]) => useless(`${type.name}.${name}`, kindOf(method)));
  if (others.length < methods.size) return { problems, warnings: ofClass };
  return { problems: [...problems, ...(ofClass.length > 0 ? ofClass : [useless(type.name, undefined)])], warnings: [] };
}

/** Finds uses of `@LeaderOnly` on methods that other packages call without running guards. */
export function uselessLeaderOnly(type: { readonly name: string }, methods: ReadonlyMap<string, object>): string[] {
  return [...methods].flatMap(([name, method]) => {
    const isGuarded = [type, method].some((target) => Reflect.hasMetadata(leaderOnlyMetadata, target));
    const [, what, instead] = kindOf(method, calledWithoutGuards) ?? [];
    if (!isGuarded || what === undefined) return [];
    return `@LeaderOnly on ${type.name}.${name} would have no effect: it guards requests and messages, and this is ${what}; ${instead}`;
  });
}

function kindOf(method: object, kinds = calledWithoutRoute): (typeof calledWithoutRoute)[number] | undefined {
  return kinds.find(([metadata]) => Reflect.hasMetadata(metadata, method));
}

function useless(where: string, kind: (typeof calledWithoutRoute)[number] | undefined): string {
  const [, what, instead] = kind ?? ['', 'a method without a route', 'put it on an HTTP request handler'];
  return `@ForwardToLeader on ${where} would have no effect: it forwards HTTP requests by their route, and this is ${what}; ${instead}`;
}
