import type { IncomingMessage, ServerResponse } from 'node:http';

import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from './cache-runtime.js';
import { enclosingWrite, enter, enterHere, type WriteScope } from './call-context.js';
import { dropEverywhere } from './drop-key.js';
import { afterResponse } from './response/after-response.js';

/** How long a request whose client has left still counts as running, if the application never ends its response. */
const abandonedMsMax = 60_000;

/**
 * Treats a request other than GET or HEAD like a `mutate` call that ends with its response, because its transaction may
 * commit after the calls that name the keys. The request is the code that `next` runs or, without `next`, the calling
 * code from here on.
 */
export function enterRequest(runtime: CacheRuntime, request: object, response: object, next?: () => void): void {
  const { method } = request as IncomingMessage;
  const isWrite = method !== 'GET' && method !== 'HEAD' && runtime.mode.repeatsInvalidations;
  if (!isWrite || enclosingWrite(runtime)?.response === response) return next?.();
  const scope: WriteScope = { runtime, keys: new Set(), response };
  const watch = (leave: () => void): void => invalidateOnOutput(runtime, scope.keys, response as ServerResponse, leave);
  if (next === undefined) watch(enterHere(scope));
  else enter(scope, (leave) => (watch(leave), next()));
}

/** The events of a response come too early if its client has left, and otherwise too late, so this wraps its methods. */
function invalidateOnOutput(
  runtime: CacheRuntime,
  keys: ReadonlySet<CacheKey>,
  response: ServerResponse,
  leave: () => void,
): void {
  let writtenCount = 0;
  let hasEnded = false;
  const unwritten = keys.values();
  const invalidate = (): void => {
    for (const key of [...keys]) dropEverywhere(runtime, key);
  };
  precede(response, 'write', () => {
    for (; writtenCount < keys.size; writtenCount++) dropEverywhere(runtime, unwritten.next().value as CacheKey);
  });
  precede(response, 'end', () => {
    leave();
    if (!hasEnded) invalidate();
    hasEnded = true;
  });
  afterResponse(response, () => {
    if (!hasEnded) runtime.scheduler.after(abandonedMsMax, () => (leave(), invalidate()));
  });
}

function precede(response: ServerResponse, name: 'write' | 'end', step: () => void): void {
  const method = response[name] as (...parameters: unknown[]) => never;
  response[name] = function (this: unknown, ...parameters: unknown[]) {
    step();
    return method.apply(this, parameters);
  };
}
