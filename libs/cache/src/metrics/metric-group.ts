import { Counter, Gauge, register as defaultRegistry, type Registry } from 'prom-client';

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

type Source = () => readonly Sample[];

const sourcesOf = new WeakMap<Registry, Map<string, Set<Source>>>();

/**
 * Metrics whose values are read when they are scraped, so that counting an event costs only an addition. Several groups
 * may register the same metric in one registry, because their labels distinguish them. A metric whose name ends in
 * `_total` is a counter, and any other metric is a gauge.
 */
export class MetricGroup {
  private readonly removals: (() => void)[] = [];

  /** @param labels - The labels that all time series of this group have. */
  constructor(
    private readonly registry: Registry | false = defaultRegistry,
    private readonly labels: Sample['labels'] = {},
  ) {}

  add(name: string, help: string, read: () => number): void {
    this.addLabelled(name, help, [], () => [{ labels: {}, value: read() }]);
  }

  /** Adds a metric with one label, which has a time series for each property of the record that `read` returns. */
  addByLabel(name: string, help: string, label: string, read: () => Readonly<Record<string, number>>): void {
    this.addLabelled(name, help, [label], () =>
      Object.entries(read()).map(([key, value]) => ({ labels: { [label]: key }, value })),
    );
  }

  addLabelled(name: string, help: string, labelNames: readonly string[], read: Source): void {
    const { registry, labels } = this;
    if (registry === false) return;
    const sources = sourcesOf.getOrInsert(registry, new Map()).getOrInsert(name, new Set());
    if (registry.getSingleMetric(name) === undefined)
      createMetric({ name, help, labelNames: [...Object.keys(labels), ...labelNames], registers: [registry] }, sources);
    const source: Source = () => read().map((sample) => ({ ...sample, labels: { ...labels, ...sample.labels } }));
    sources.add(source);
    this.removals.push(() => sources.delete(source));
  }

  /** Removes the time series of this group. Nest calls this method if the group is a provider. */
  onApplicationShutdown(): void {
    for (const remove of this.removals) remove();
  }
}

function createMetric(
  common: { name: string; help: string; labelNames: string[]; registers: Registry[] },
  sources: Set<Source>,
): void {
  new (common.name.endsWith('_total') ? Counter : Gauge)({
    ...common,
    collect(this: Counter | Gauge) {
      this.reset();
      for (const { labels, value } of [...sources].flatMap((source) => source()))
        if (this instanceof Gauge) this.set(labels, value);
        else this.inc(labels, value);
    },
  });
}
