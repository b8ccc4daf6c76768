import { Module } from 'node:module';
import { Logger } from '@nestjs/common';
import type { Metric, Registry } from 'prom-client';

/**
 * Stands for a type that the two clients declare differently. Only `any` both accepts the successor's declaration and
 * stays assignable to prom-client's, which programs that read the `metrics` option rely on.
 */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type ClientSpecific = any;
type Described<D> = Omit<D, 'type'> & { type: ClientSpecific };
type Registered<M> = M extends { get(): Promise<infer D> } ? Omit<M, 'get'> & { get(): Promise<Described<D>> } : M;
type DifferingMember = 'contentType' | 'registerMetric' | 'getSingleMetric' | 'getMetricsAsArray' | 'getMetricsAsJSON';

/** A `Registry` of `prom-client` or of its successor, `@prometheus-io/client`. */
export interface MetricsRegistry extends Omit<Registry, DifferingMember> {
  readonly contentType: ClientSpecific;
  registerMetric(metric: ClientSpecific): void;
  getSingleMetric<T extends string>(name: string): Registered<Metric<T | ClientSpecific>> | undefined;
  getMetricsAsArray(): Described<ReturnType<Registry['getMetricsAsArray']>[number]>[];
  getMetricsAsJSON(): Promise<Described<Awaited<ReturnType<Registry['getMetricsAsJSON']>>[number]>[]>;
}

/** Warns if the `metrics` option is unset in an application that has loaded `@prometheus-io/client`. */
export function warnOfDefaultRegistry(metrics: MetricsRegistry | false | undefined, module: string): void {
  if (metrics !== undefined) return;
  // The client is a CommonJS package, so this cache lists it even if an ES module imported it.
  const loadedFiles = Object.keys(Module.createRequire(process.execPath).cache);
  if (!loadedFiles.some((file) => /@prometheus-io[\\/]client[\\/]/.test(file))) return;
  new Logger(module).warn(
    `The application uses @prometheus-io/client, but the metrics of ${module} are in the default registry of prom-client. ` +
      `Set the "metrics" option of ${module} to the registry that the application exposes, or to false.`,
  );
}
