import { ServerResponse } from 'node:http';

import type { Exposure } from '../serving/response/representation.js';

/** The parts of an Express response that a body passes through. */
interface ExpressResponse extends Readonly<Record<'json' | 'send' | 'write' | 'end', object>> {
  readonly app: { readonly settings: Readonly<Record<string, unknown>> };
}

/** Returns a function that finds what middleware and settings can change in the body of an Express response. */
export function expressExposure(): (response: ExpressResponse) => Exposure {
  const isStockJson = hasSource(/^function json\(obj\)[^]*json replacer[^]*return this\.send\(body\);\s*}$/);
  const isStockSend = hasSource(/^function send\(body\)[^]*etag fn[^]*return this;\s*}$/);
  const { prototype } = ServerResponse;
  return (response) => {
    const { settings } = response.app;
    if (settings['json replacer'] || !isStockJson(response.json)) return 'value';
    if (settings['json spaces'] || settings['json escape'] || !isStockSend(response.send)) return 'bytes';
    return response.end === prototype.end && response.write === prototype.write ? 'nothing' : 'bytes';
  };
}

/**
 * Middleware can replace a method on the response, on the application or in Express itself, so there is no original to
 * compare it with. Express's own function is recognized by the settings that its source text reads.
 */
function hasSource(pattern: RegExp): (method: object) => boolean {
  let recognized: object | undefined;
  return (method) => {
    if (method !== recognized && pattern.test(Function.prototype.toString.call(method))) recognized = method;
    return method === recognized;
  };
}
