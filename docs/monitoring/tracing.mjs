// Sends the traces of the store's services to a collector of OTLP over HTTP; docs/operations.md says how.
// NODE_OPTIONS reaches npm and the lab too, which have nothing to trace.
const service = /(frontend|order|catalog)[/\\](?:dist|bundle)[/\\]main\.js$/.exec(process.argv[1] ?? '')?.[1];

if (service !== undefined) {
  const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-http');
  const { resourceFromAttributes } = await import('@opentelemetry/resources');
  const { BatchSpanProcessor, NodeTracerProvider } = await import('@opentelemetry/sdk-trace-node');

  new NodeTracerProvider({
    resource: resourceFromAttributes({ 'service.name': service, 'process.pid': process.pid }),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter(), { scheduledDelayMillis: 500 })],
  }).register();
}
