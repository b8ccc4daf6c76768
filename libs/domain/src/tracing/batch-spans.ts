import { type Context, context, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { isTracing, tracer } from './tracer.js';

/** Carries the traces of orders into the batches that they wait for. */
export class BatchSpans {
  private readonly contexts = new WeakMap<object, Context>();

  /** @param pending finds the order that waits under a key; its trace is forgotten with it */
  constructor(private readonly pending: { find(key: string): object | undefined }) {}

  /** Called while the order's request is served. */
  remember(order: object): void {
    if (isTracing) this.contexts.set(order, context.active());
  }

  /**
   * Gives each order of the batch a span for `work`, and returns its very promise. A span has one parent, so the shared work
   * is below the first sampled order, and the spans of the others link to that one.
   */
  around<T>(name: string, orders: readonly { readonly key: string }[], work: () => Promise<T>): Promise<T> {
    if (!isTracing) return work();
    const attributes = { 'toystore.batch.size': orders.length };
    const spans = orders
      .flatMap(({ key }) => this.pending.find(key) ?? [])
      .flatMap((order) => this.contexts.get(order) ?? [])
      .map((parent) => tracer.startSpan(name, { attributes }, parent));
    const carrier = spans.find((span) => span.isRecording()) ?? spans[0];
    if (carrier === undefined) return context.with(ROOT_CONTEXT, work);
    for (const span of spans) if (span !== carrier) span.addLink({ context: carrier.spanContext() });
    const outcome = context.with(trace.setSpan(ROOT_CONTEXT, carrier), work);
    const end = (): void => spans.forEach((span) => span.end());
    outcome.then(end, end);
    return outcome;
  }
}
