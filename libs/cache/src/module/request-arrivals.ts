import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Server } from 'node:net';

import { Injectable, type OnModuleInit } from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost } from '@nestjs/core';

import type { CachedOptions } from '../interceptor/cached.decorator.js';
import { followPortChanges } from '../interceptor/host-key.js';
import { nodeRequestOf } from '../interceptor/node-request.js';
import { credentialIn } from '../interceptor/request-key.js';
import { arrivalOf, noteArrival } from '../serving/arrival.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import type { FollowedDatabase } from '../serving/followed-database.js';
import { enterRequest } from '../serving/request-writes.js';
import { routePredictor } from './route-predictor.js';
import { RouteSurvey } from '../interceptor/route-survey.js';

interface FastifyLike {
  addHook(name: 'onRequest', hook: (request: object, reply: object, next: () => void) => void): void;
  readonly genReqId: (request: object) => string;
  setGenReqId(generate: (request: object) => string): void;
}

/**
 * Records when each request arrives, before any middleware or guard can read data for it. The earliest place is a
 * listener on the HTTP server. A framework hook covers requests that do not pass through that server, such as those
 * from `inject()`, a serverless adapter or a second server.
 */
@Injectable()
export class RequestArrivals implements OnModuleInit {
  private isInFramework = false;
  private predictRoute: (url: string) => CachedOptions | undefined = () => undefined;

  constructor(
    private readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly survey: RouteSurvey,
    private readonly application: ApplicationConfig,
  ) {
    this.mountInFramework();
  }

  onModuleInit(): void {
    // Retry adding the `onRequest` hook: in a Nest testing module, the constructor ran before the HTTP adapter existed.
    if (this.adapterHost.httpAdapter?.getType() === 'fastify') this.mountInFramework();
    const { runtime } = this.cache;
    if (runtime.database !== undefined)
      this.predictRoute = routePredictor(this.survey.cachedMethods(), this.application);
    const server: unknown = this.adapterHost.httpAdapter?.getHttpServer();
    if (server instanceof Server) followPortChanges(runtime, server);
    if (!(server instanceof EventEmitter)) return;
    server.prependListener('request', (request: object, response: object) => {
      noteArrival(runtime, request);
      enterRequest(runtime, request, response);
      runtime.database?.enterRequest(request, response);
    });
  }

  private mountInFramework(): void {
    const { httpAdapter } = this.adapterHost;
    if (!httpAdapter || this.isInFramework) return;
    this.isInFramework = true;
    const cacheArrival = (given: object, response: object, next: (error?: unknown) => void): void => {
      const { runtime } = this.cache;
      const { database } = runtime;
      const request = nodeRequestOf(given) as IncomingMessage;
      noteArrival(runtime, request);
      if (database === undefined) return enterRequest(runtime, request, nodeRequestOf(response), next);
      database.enterRequest(request, nodeRequestOf(response), () => {
        const poll = this.pollBeforeGuards(database, request);
        if (poll instanceof Promise) void poll.then(() => next(), next);
        else next();
      });
    };
    if (httpAdapter.getType() !== 'fastify') return void httpAdapter.use(cacheArrival);
    const fastify = httpAdapter.getInstance<FastifyLike>();
    const { genReqId } = fastify;
    // Middleware runs before the hook, and overwrites the URL that `rewriteUrl` has saved. The ID is generated earlier,
    // unless the request has the header `requestIdHeader`.
    fastify.setGenReqId((request) => (noteArrival(this.cache.runtime, request), genReqId.call(fastify, request)));
    fastify.addHook('onRequest', cacheArrival);
  }

  /**
   * Polls the database for writes before the guards and middleware of a cached route run. If a write were discovered
   * only afterwards, they might have read data from before that write, so the response could not be cached.
   */
  private pollBeforeGuards(database: FollowedDatabase, request: IncomingMessage): boolean | Promise<boolean> {
    const route = request.method === 'GET' ? this.predictRoute(request.url ?? '') : undefined;
    if (route === undefined || database.isPaused(route)) return false;
    if (route.scope !== 'private' && credentialIn(request, route) !== undefined) return false;
    return database.barrier(arrivalOf(this.cache.runtime, request) as number, route.maxStalenessMs);
  }
}
