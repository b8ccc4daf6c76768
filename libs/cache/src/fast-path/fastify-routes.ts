import { Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';

import { cachedRouteConfigKey, type CachedOptions } from '../interceptor/cached.decorator.js';
import type { FastifyHook, FastifyLike, FastifyRouteLike } from './fastify-hit.js';
import type { SkippedStep } from './route-survey.js';

/**
 * Fastify's hook stages, in the order in which they run. `onResponse` is not listed, because it runs afterwards for
 * every response, including those of the fast path.
 */
const stages = ['onRequest', 'preParsing', 'preValidation', 'preHandler', 'preSerialization', 'onSend'] as const;

export type EarlyStage = 'onRequest' | 'preHandler';

interface SeenRoute {
  readonly instance: object;
  /** Fastify's own options object, not a copy, because changes to it take effect until the application is ready. */
  readonly route: FastifyRouteLike;
}

/**
 * Tracks the Fastify hooks and serializers that apply to cached routes. It must be created before Nest registers its
 * routes, so that it sees them. Query it only when the application is ready, because plugins can add hooks until then.
 */
@Injectable()
export class FastifyRoutes {
  private readonly seen = new Map<CachedOptions, SeenRoute[]>();
  private readonly ours = new Set<unknown>();
  private readonly fastify: FastifyLike | undefined;

  constructor({ httpAdapter }: HttpAdapterHost) {
    if (httpAdapter?.getType() !== 'fastify') return;
    this.fastify = httpAdapter.getInstance<FastifyLike>();
    const { seen } = this;
    this.fastify.addHook('onRoute', function (this: object, route) {
      const options = route.config?.[cachedRouteConfigKey];
      // Ignore the HEAD route that Fastify adds for each GET route. That route has a hook that strips the body.
      if (options === undefined || ![route.method].flat().includes('GET')) return;
      seen.set(options, [...(seen.get(options) ?? []), { instance: this, route }]);
    });
  }

  /**
   * Adds one of the cache's own hooks. The hook also applies to routes that are already registered, because Fastify
   * collects hooks when it becomes ready.
   */
  addHook(stage: EarlyStage, hook: FastifyHook): void {
    this.ours.add(hook);
    this.fastify?.addHook(stage, hook);
  }

  /** Calls `check` when all plugins have loaded. If it throws, the application fails to start. */
  whenReady(check: () => void): void {
    this.fastify?.addHook('onReady', async () => check());
  }

  /** Returns the Fastify hooks and serializers that would not run if `hook` sent a cached response itself. */
  stepsAfter(options: CachedOptions, stage: EarlyStage, hook: FastifyHook): readonly SkippedStep[] {
    const routes = this.seen.get(options);
    if (routes === undefined) return [unknown('the route is not marked as cached in Fastify')];
    return routes.flatMap(({ instance, route }) => {
      const hooks = symbolOf(instance, 'fastify.hooks');
      if (!areHooks(hooks) || !hooks[stage].includes(hook))
        return [unknown('this version of Fastify does not expose its hooks')];
      return [...this.hooksAfter({ hooks, route, stage, hook }), ...serializersOf(instance, route)];
    });
  }

  private hooksAfter(place: {
    readonly hooks: Hooks;
    readonly route: FastifyRouteLike;
    readonly stage: EarlyStage;
    readonly hook: FastifyHook;
  }): readonly SkippedStep[] {
    const { hooks, route, stage, hook } = place;
    return stages.slice(stages.indexOf(stage)).flatMap((each) => {
      const ofInstance = hooks[each];
      const others = each === stage ? ofInstance.slice(ofInstance.indexOf(hook) + 1) : ofInstance;
      return [
        ...others.filter((other) => !this.ours.has(other)).map((other) => step(each, other, 'global')),
        ...[route[each] ?? []].flat().map((other) => step(each, other, 'on the route')),
      ];
    });
  }
}

type Hooks = Readonly<Record<(typeof stages)[number], readonly unknown[]>>;

function areHooks(found: unknown): found is Hooks {
  return stages.every((stage) => Array.isArray((found as Partial<Hooks> | undefined)?.[stage]));
}

function serializersOf(instance: object, { schema, serializerCompiler }: FastifyRouteLike): readonly SkippedStep[] {
  const found: SkippedStep[] = [];
  if (schema?.response !== undefined)
    found.push({ kind: 'serializer', name: 'schema.response', where: 'on the route' });
  if (serializerCompiler !== undefined)
    found.push({ kind: 'serializer', name: 'serializerCompiler', where: 'on the route' });
  const replySerializer = symbolOf(instance, 'fastify.replySerializerDefault');
  // Fastify stores null if no serializer is set, so undefined means that its private property was not found.
  if (replySerializer === undefined)
    found.push(unknown('this version of Fastify does not expose its reply serializer'));
  else if (replySerializer !== null) found.push({ kind: 'serializer', name: 'setReplySerializer', where: 'global' });
  return found;
}

function step(stage: string, hook: unknown, where: 'global' | 'on the route'): SkippedStep {
  const name = typeof hook === 'function' && hook.name !== '' ? `${stage} ${hook.name}` : stage;
  return { kind: 'hook', name, where };
}

function unknown(why: string): SkippedStep {
  return { kind: 'hook', name: `unknown: ${why}`, where: 'on the route' };
}

/**
 * Reads a private property of a Fastify instance by the description of its symbol, because Fastify has no API that
 * lists an instance's hooks. The search follows the prototype chain, because an instance inside a plugin inherits from
 * its parent.
 */
function symbolOf(instance: object, description: string): unknown {
  for (let each: object | null = instance; each !== null; each = Object.getPrototypeOf(each) as object | null) {
    const symbol = Object.getOwnPropertySymbols(each).find((candidate) => candidate.description === description);
    if (symbol !== undefined) return (each as Record<symbol, unknown>)[symbol];
  }
  return undefined;
}
