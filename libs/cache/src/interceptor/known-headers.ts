/**
 * The request headers that are known not to affect a response, or that another rule handles. A name that ends in `*` is
 * a prefix, as in the `ignoreHeaders` option. Headers that carry an identity, a tenant or a location are never listed.
 */
export const irrelevantHeaders: readonly string[] = [
  // These are handled by the `perHost` option, by the rules for authenticated requests, and by the lookup.
  'host x-forwarded-host authorization cookie min-version',
  // The transport, including HTTP/2 pseudo-headers, and conditional requests.
  ':* accept-encoding connection content-length expect keep-alive proxy-connection te transfer-encoding upgrade',
  'http2-settings max-forwards cache-control pragma range',
  'if-match if-modified-since if-none-match if-range if-unmodified-since',
  // Browsers and API clients.
  'user-agent referer dnt priority purpose sec-gpc sec-purpose upgrade-insecure-requests postman-token',
  'sec-fetch-* sec-ch-*',
  // Proxies and CDNs.
  'via cdn-loop x-forwarded-for x-original-forwarded-for x-forwarded-server x-real-ip x-client-ip true-client-ip',
  'x-request-start x-queue-start x-varnish x-timer connect-time total-route-time',
  'cf-connecting-ip cf-connecting-ipv6 cf-pseudo-ipv4 cf-ray fastly-client-ip fastly-ff fly-client-ip fly-request-id',
  'x-amz-cf-id cloudfront-viewer-address x-railway-request-id rndr-id',
  'x-envoy-attempt-count x-envoy-expected-rq-timeout-ms x-envoy-external-address',
  // Kong.
  'kong-request-id x-kong-request-id',
  // Azure App Service, Front Door and Application Gateway.
  'client-ip x-client-port x-arr-log-id x-forwarded-tlsversion x-appgw-trace-id',
  'x-azure-ref x-azure-clientip x-azure-socketip x-azure-requestchain x-azure-ja4-fingerprint',
  // Vercel.
  'x-vercel-id x-vercel-forwarded-for x-vercel-proxied-for x-vercel-proxy-signature x-vercel-proxy-signature-ts',
  'x-vercel-ja3-digest x-vercel-ja4-digest x-vercel-sc-headers x-vercel-internal-ingress-* x-vercel-internal-timing',
  'x-invocation-id',
  // Distributed tracing and request IDs.
  'traceparent tracestate b3 x-b3-* x-datadog-* uber-trace-id sentry-trace newrelic elastic-apm-traceparent',
  'x-amzn-trace-id x-cloud-trace-context request-id request-context x-request-id x-correlation-id x-trace-id',
].flatMap((names) => names.split(' '));

/**
 * These headers stay in the cache key, because they can name a host or a tenant. The patterns match the members that
 * differ for each client or request: addresses, Vercel's signature, Sentry's trace and Datadog's session.
 */
export const irrelevantMembers: ReadonlyMap<string, RegExp> = new Map([
  ['forwarded', /(?:^|[;,])\s*(?:for|by|sig|exp)=[^;,]*/gi],
  ['baggage', /(?:^|,)\s*(?:sentry-|session\.id=)[^,]*/g],
]);
