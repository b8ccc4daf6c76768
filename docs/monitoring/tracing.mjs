// Sends the traces of the store's services to a collector with OTLP over HTTP. See docs/store/deploy.md#traces.
// To use this file outside a checkout, install the three packages that it imports in the same folder.
//
// The trace of an order has these spans. Each arrow stands for a client span and a server span.
//
//   frontend POST /orders                     continues the client's traceparent
//   └ frontend → order  POST /orders          one for each attempt
//     ├ sell
//     │ └ order → catalog  POST /sales
//     │   ├ propose catalog
//     │   └ catalog → frontend  DELETE /cache/:collection/:key
//     └ record
//       └ propose orders
//
// - The leader sells and records concurrent orders in one batch. The spans for the shared work are children of the
//   `sell` and `record` spans of the first sampled order, and the other orders link to them.
// - OTEL_TRACES_SAMPLER=traceidratio with OTEL_TRACES_SAMPLER_ARG=0.01 samples one order in a hundred, regardless of
//   the sampling flag that a client sends.
// - A process that exits loses the spans of its last half second.
// - A process without an SDK still serves the order, but does not propagate the trace.

// NODE_OPTIONS also loads this file into npm and the `lab` CLI, so the SDK is started only in the three services.
const service = /(frontend|order|catalog)[/\\](?:dist|bundle)[/\\]main\.js$/.exec(process.argv[1] ?? '')?.[1];

if (service !== undefined) {
  const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-http');
  const { startNodeSdk } = await import('@opentelemetry/sdk-node');
  const { BatchSpanProcessor } = await import('@opentelemetry/sdk-trace');

  startNodeSdk({
    resourceAttributes: { 'service.name': service, 'process.pid': process.pid },
    spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter(), scheduledDelayMillis: 500 })],
    // By default, the SDK would also send metrics, logs, and details of the host and the command line.
    metricReaders: [],
    logRecordProcessors: [],
    resourceDetectors: [],
  });
}
