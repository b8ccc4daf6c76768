import { hash } from 'node:crypto';

/** The headers of a request. `rawHeaders` still has those that middleware has read and then deleted. */
export interface RequestHeaders {
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly rawHeaders?: readonly string[];
}

/**
 * The request headers that are left out of the cache key here, because they are known not to affect the response or are
 * handled by another rule.
 */
const irrelevant: ReadonlySet<string> = new Set(
  [
    // These headers are handled separately, by the `perHost` option and by the rules for authenticated requests.
    'host x-forwarded-host authorization cookie',
    // Headers of the transport and of conditional requests.
    'accept-encoding connection content-length expect keep-alive proxy-connection te transfer-encoding upgrade',
    'http2-settings cache-control pragma range if-match if-modified-since if-none-match if-range if-unmodified-since',
    // Headers that browsers and API clients add.
    'user-agent referer dnt priority purpose sec-gpc sec-purpose upgrade-insecure-requests postman-token',
    // Headers that proxies and CDNs add. Those that carry a user's identity or location are not listed.
    'via cdn-loop x-forwarded-for x-original-forwarded-for x-forwarded-server x-real-ip x-client-ip true-client-ip',
    'x-request-start x-queue-start x-varnish x-timer connect-time total-route-time cf-connecting-ip cf-ray',
    'fastly-client-ip fastly-ff fly-client-ip fly-request-id x-amz-cf-id cloudfront-viewer-address x-azure-ref',
    'x-azure-clientip x-azure-socketip x-arr-log-id x-vercel-id x-vercel-forwarded-for x-railway-request-id rndr-id',
    'x-envoy-attempt-count x-envoy-expected-rq-timeout-ms x-envoy-external-address',
    // Distributed tracing headers and request IDs.
    'traceparent tracestate b3 uber-trace-id sentry-trace newrelic elastic-apm-traceparent x-amzn-trace-id',
    'x-cloud-trace-context request-id request-context x-request-id x-correlation-id x-trace-id',
  ].flatMap((names) => names.split(' ')),
);
/** Prefixes of further headers to leave out of the key: HTTP/2 pseudo-headers, and browser and tracing headers. */
const irrelevantFamily = /^(:|sec-fetch-|sec-ch-|x-b3-|x-datadog-)/;

/**
 * These headers stay in the cache key, because they can name a host or a tenant. The patterns remove the fields that
 * differ for each client or request, such as IP addresses and Sentry trace ids.
 */
const irrelevantMembers: ReadonlyMap<string, RegExp> = new Map([
  ['forwarded', /(?:^|[;,])\s*(?:for|by)=[^;,]*/gi],
  ['baggage', /(?:^|,)\s*sentry-[^,]*/g],
]);

/**
 * Returns the request headers that may affect the response, sorted by name. Unknown headers are included, so they can
 * lower the hit rate but never cause one client's response to be served to another.
 */
export function relevantHeaders(
  { headers = {}, rawHeaders = [] }: RequestHeaders,
  isIgnored: (name: string) => boolean,
): readonly (readonly [name: string, value: string])[] {
  const found: [string, string][] = [];
  const add = (name: string, value: string | readonly string[] | undefined): void => {
    if (value === undefined || irrelevant.has(name) || irrelevantFamily.test(name) || isIgnored(name)) return;
    const members = irrelevantMembers.get(name);
    const text = members === undefined ? String(value) : String(value).replace(members, '');
    if (members === undefined || text !== '') found.push([name, text]);
  };
  for (const name in headers) add(name, headers[name]);
  for (let offset = 0; offset < rawHeaders.length; offset += 2) {
    const name = String(rawHeaders[offset]).toLowerCase();
    if (headers[name] === undefined) add(name, rawHeaders[offset + 1]);
  }
  return found.sort(([one], [other]) => Number(one > other) - Number(one < other));
}

/**
 * Hashes a value for use in a cache key. Keys appear in logs and statistics, and a header may be a secret such as an
 * API key.
 */
export function digestOf(value: unknown): string {
  return hash('sha256', JSON.stringify(value), 'base64url').slice(0, 22);
}
