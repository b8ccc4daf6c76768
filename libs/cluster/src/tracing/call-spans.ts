import type { RequestListener, Server } from 'node:http';
import {
  type Context,
  context,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api-1.9';
import {
  catalogRoutes,
  frontendRoutes,
  orderRoutes,
  type TransportResponse,
  type TransportCall,
} from '@toystore/contracts';
import { isTracing, tracer } from '@toystore/domain/tracing';
import { streamCallerOf } from '@toystore/service';

interface Call {
  readonly method?: string | undefined;
  readonly path?: string | undefined;
}

/** Sends a call, inside a client span if the call belongs to an order. The trace context is sent in headers. */
export function traceCall(
  call: TransportCall,
  receiver: string,
  send: (call: TransportCall) => Promise<TransportResponse>,
): Promise<TransportResponse> {
  const started = startSpan(call, SpanKind.CLIENT, context.active());
  if (started === undefined) return send(call);
  const { span, inside } = started;
  span.setAttribute('toystore.receiver', receiver);
  const headers = { ...call.headers };
  propagation.inject(inside, headers);
  const reply = send({ ...call, headers });
  reply.then(
    ({ status }) => endSpan(span, status),
    (error: unknown) => span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) }).end(),
  );
  return reply;
}

/** Creates a server span for each request that belongs to an order, whether it arrives over HTTP or on a stream. */
export function traceRequests(server: Server): void {
  if (!isTracing) return;
  const listeners = server.listeners('request') as RequestListener[];
  server.removeAllListeners('request').on('request', (request, response) => {
    const serve = (): void => listeners.forEach((listener) => listener.call(server, request, response));
    const started = startSpan(
      { method: request.method, path: request.url },
      SpanKind.SERVER,
      parentIn(request.headers),
    );
    if (started === undefined) return serve();
    const { span, inside } = started;
    if (streamCallerOf(request) !== undefined) span.setAttribute('network.protocol.name', 'quorumkit-stream');
    response.once('close', () => {
      if (response.writableEnded) endSpan(span, response.statusCode);
      else
        span.setStatus({ code: SpanStatusCode.ERROR, message: 'The caller disconnected before the response.' }).end();
    });
    // The request's body events come from the socket, and would run outside the trace context without this binding.
    context.bind(inside, request);
    return context.with(inside, serve);
  });
}

/**
 * Extracts the parent context and drops its baggage. Otherwise one shopper's baggage would be sent with the other
 * shoppers' orders in the same batch.
 */
function parentIn(headers: object): Context {
  return propagation.deleteBaggage(propagation.extract(ROOT_CONTEXT, headers));
}

/**
 * Starts a span, or returns undefined if the call is not on the request path of an order. Only an order starts a new
 * trace, so the cache invalidations of a restock are not traced.
 */
function startSpan(
  call: Call,
  kind: SpanKind,
  parent: Context,
): { readonly span: Span; readonly inside: Context } | undefined {
  const route = routeOf(call);
  if (route === undefined || (route !== orderRoutes.orders && trace.getSpan(parent) === undefined)) return undefined;
  const attributes = { 'http.request.method': call.method, 'http.route': route };
  const span = tracer.startSpan(`${call.method} ${route}`, { kind, attributes }, parent);
  return { span, inside: trace.setSpan(parent, span) };
}

function routeOf({ method, path = '' }: Call): string | undefined {
  if (method === 'DELETE' && path.startsWith('/cache/')) return frontendRoutes.cacheEntry;
  const [route] = path.split('?', 1);
  return method === 'POST' && (route === orderRoutes.orders || route === catalogRoutes.sales) ? route : undefined;
}

function endSpan(span: Span, status: number): void {
  if (status >= 500) span.setStatus({ code: SpanStatusCode.ERROR });
  span.setAttribute('http.response.status_code', status).end();
}
