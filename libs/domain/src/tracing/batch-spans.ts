import { type Context, context, ROOT_CONTEXT, trace } from '@opentelemetry/api-1.9';
import { isTracing, tracer } from './tracer.js';

/** Propagates the trace context of each order to the batches that contain the order. */
export class BatchSpans {
  private readonly contexts = new WeakMap<object, Context>();

  /**
   * @param pending - Finds the pending order for a key. An order's trace context is garbage-collected with that object.
   */
  constructor(private readonly pending: { find(key: string): object | undefined }) {}

  /** Stores the active trace context for the order. It must be called while the order's request is being handled. */
  remember(order: object): void {
    if (isTracing) this.contexts.set(order, context.active());
  }

  /**
   * Runs `work` with one span for each order of the batch, and returns the same promise that `work` returns. A span can
   * have only one parent, so the shared work is traced under the span of the first sampled order. The spans of the
   * other orders link to that span.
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
