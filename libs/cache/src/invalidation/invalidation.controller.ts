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
import { invalidationHeaders, parseInvalidation, type InvalidationRequest } from './invalidation-request.js';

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

  @Delete([':collection/:name', ':collection'])
  @HttpCode(204)
  invalidate(
    @Req() request: IncomingRequest,
    @Res({ passthrough: true }) response: unknown,
  ): Promise<void> | undefined {
    const { key, version } = this.accept(request);
    // The sender's write is committed, so the invalidation need not be repeated with the response.
    const applied = outsideScopes(() => this.cache.invalidate(key, version));
    // The sender counts the acknowledgement for this session only.
    const session = sessionOf(this.cache.runtime.state.lease) ?? 'none';
    const { httpAdapter } = this.adapterHost;
    httpAdapter.setHeader(response, invalidationHeaders.applied, applied);
    httpAdapter.setHeader(response, invalidationHeaders.session, session);
    return this.cache.runtime.mode.acknowledged();
  }

  /**
   * Explains how a request for the key would be served now, and why. With `epoch` and `sequence`, the explanation is
   * for a client that has seen that version.
   */
  @Get('explain/:collection/:name')
  explain(@Req() request: IncomingRequest): CacheExplanation {
    const { key, version } = this.accept(request);
    if (isEntryKey(key)) return this.cache.explain(key, version);
    throw invalidMessage([{ pointer: '/name', detail: 'must name one entry, not a group or a collection' }]);
  }

  private accept(request: IncomingRequest): InvalidationRequest {
    if (!hasValidCapability(this.cache.runtime, request.headers[invalidationHeaders.capability]))
      throw new CacheProblem(
        401,
        'Unauthorized',
        'The call does not carry the capability of this cache. Nothing was changed.',
      );
    const parsed = parseInvalidation(request);
    if (!parsed.ok) throw invalidMessage(parsed.problems);
    return parsed.value;
  }
}
