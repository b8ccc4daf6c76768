import { Logger } from '@nestjs/common';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import { listedKeyOf } from '../core/stored-key.js';
import type { Version } from '../core/version.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { explain } from '../serving/explain.js';

const logger = new Logger('CacheDecisions');

/**
 * Logs how a request for the key will be served, and why. Call this before the lookup, because the lookup changes the
 * state that it describes.
 */
export function logDecision(runtime: CacheRuntime, key: CacheKey, minimum: Version | undefined): void {
  if (!runtime.config.logDecisions) return;
  const { wouldServe, because } = explain(runtime, key, minimum, key);
  logger.debug(`${JSON.stringify(listedKeyOf(key))} ${wouldServe}: ${because}`);
}

/** Leaves out the query, which may contain a secret. */
export function logBypass(runtime: CacheRuntime, request: IncomingRequest, because: string): void {
  if (runtime.config.logDecisions) logger.debug(`${request.method} ${request.url.split('?')[0]} bypass: ${because}`);
}
