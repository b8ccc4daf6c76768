import { Controller, Delete, Get, HttpCode, Inject, Req, Res, UseFilters, UseGuards } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';

import { CallAuthGuard, type IncomingRequest } from '../calls/call-auth.guard.js';
import { isEntryKey } from '../core/cache-key.js';
import { sessionOf } from '../core/lease.js';
import { CacheProblem, CacheProblemFilter, invalidMessage } from '../problem/problem.js';
import type { CacheExplanation } from '../serving/cache-report.js';
import { outsideScopes } from '../serving/call-context.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { hasValidCapability } from './capability.js';
import { invalidationHeaders, parseInvalidation } from './invalidation-request.js';

export const INVALIDATED_CACHE = Symbol.for('@quorumkit/cache:invalidated-cache');

/**
 * Handles invalidation requests (DELETE) from the data owner or an operator. The status 204 means that the cache serves
 * no older data from then on. The invalidation and the response happen in one synchronous step, unless other instances
 * have to be notified first.
 */
@Controller('cache')
@UseGuards(CallAuthGuard)
@UseFilters(CacheProblemFilter)
export class InvalidationController {
  constructor(
    @Inject(INVALIDATED_CACHE) private readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
  ) {}

  @Delete(':collection/:name')
  @HttpCode(204)
  invalidateKey(
    @Req() request: IncomingRequest,
    @Res({ passthrough: true }) response: unknown,
  ): Promise<void> | undefined {
    return this.apply(request, response);
  }

  @Delete(':collection')
  @HttpCode(204)
  invalidateCollection(
    @Req() request: IncomingRequest,
    @Res({ passthrough: true }) response: unknown,
  ): Promise<void> | undefined {
    return this.apply(request, response);
  }

  /**
   * Explains how a request for the key would be served now, and why. With `epoch` and `sequence`, the explanation is
   * for a client that has seen that version.
   */
  @Get('explain/:collection/:name')
  explain(@Req() request: IncomingRequest): CacheExplanation {
    this.checkCapability(request);
    const parsed = parseInvalidation(request);
    if (!parsed.ok) throw invalidMessage(parsed.problems);
    const { key, version } = parsed.value;
    if (isEntryKey(key)) return this.cache.explain(key, version);
    throw invalidMessage([{ pointer: '/name', detail: 'must name one entry, not a group or a collection' }]);
  }

  private apply(request: IncomingRequest, response: unknown): Promise<void> | undefined {
    this.checkCapability(request);
    const parsed = parseInvalidation(request);
    if (!parsed.ok) throw invalidMessage(parsed.problems);
    const { key, version } = parsed.value;
    // The sender's write is committed, so the invalidation need not be repeated with the response.
    const applied = outsideScopes(() => this.cache.invalidate(key, version));
    // The sender counts the acknowledgement for this session only.
    const session = sessionOf(this.cache.runtime.state.lease) ?? 'none';
    const { httpAdapter } = this.adapterHost;
    httpAdapter.setHeader(response, invalidationHeaders.applied, applied);
    httpAdapter.setHeader(response, invalidationHeaders.session, session);
    return this.cache.runtime.mode.acknowledged();
  }

  private checkCapability({ headers }: IncomingRequest): void {
    if (hasValidCapability(this.cache.runtime, headers[invalidationHeaders.capability])) return;
    throw new CacheProblem(
      401,
      'Unauthorized',
      'The call does not carry the capability of this cache. Nothing was changed.',
    );
  }
}
