import { hash } from 'node:crypto';

/** The headers of a request. `rawHeaders` still has those that middleware has read and then deleted. */
export interface RequestHeaders {
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly rawHeaders?: readonly string[];
}

/** The headers that are known not to select a response, or that are part of the key by another rule. */
const irrelevant: ReadonlySet<string> = new Set(
  [
    // Handled separately: by `perHost`, and by the rules for authenticated requests.
    'host x-forwarded-host authorization cookie',
    // Transport and conditional requests.
    'accept-encoding connection content-length expect keep-alive proxy-connection te transfer-encoding upgrade',
    'http2-settings cache-control pragma range if-match if-modified-since if-none-match if-range if-unmodified-since',
    // Browsers and API clients.
    'user-agent referer dnt priority purpose sec-gpc sec-purpose upgrade-insecure-requests postman-token',
    // Proxies and CDNs. Headers that carry an identity or a location are not listed.
    'via cdn-loop x-forwarded-for x-original-forwarded-for x-forwarded-server x-real-ip x-client-ip true-client-ip',
    'x-request-start x-queue-start x-varnish x-timer connect-time total-route-time cf-connecting-ip cf-ray',
    'fastly-client-ip fastly-ff fly-client-ip fly-request-id x-amz-cf-id cloudfront-viewer-address x-azure-ref',
    'x-azure-clientip x-azure-socketip x-arr-log-id x-vercel-id x-vercel-forwarded-for x-railway-request-id rndr-id',
    'x-envoy-attempt-count x-envoy-expected-rq-timeout-ms x-envoy-external-address',
    // Tracing.
    'traceparent tracestate b3 uber-trace-id sentry-trace newrelic elastic-apm-traceparent x-amzn-trace-id',
    'x-cloud-trace-context request-id request-context x-request-id x-correlation-id x-trace-id',
  ].flatMap((names) => names.split(' ')),
);
/** HTTP/2 pseudo-headers, and the families of browser and tracing headers. */
const irrelevantFamily = /^(:|sec-fetch-|sec-ch-|x-b3-|x-datadog-)/;

/** Removes the members that differ for each client or request from headers that can also carry a host or a tenant. */
const irrelevantMembers: ReadonlyMap<string, RegExp> = new Map([
  ['forwarded', /(?:^|[;,])\s*(?:for|by)=[^;,]*/gi],
  ['baggage', /(?:^|,)\s*sentry-[^,]*/g],
]);

/**
 * Returns the headers that may select the response, sorted by name. A header counts unless it is known not to, so an
 * unknown header can cost hits but never serves one client's response to another.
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

/** Returns a digest, because keys appear in logs and statistics, and a header may be a secret such as an API key. */
export function digestOf(value: unknown): string {
  return hash('sha256', JSON.stringify(value), 'base64url').slice(0, 22);
}
