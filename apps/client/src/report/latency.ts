import type { LatencySummary } from '@toystore/report';
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';

/**
 * Collects latencies at microsecond resolution in constant memory, using an HDR histogram with three significant
 * digits.
 */
export class LatencyRecorder {
  private readonly histogram: RecordableHistogram = createHistogram();

  record(latencyMs: number): void {
    this.histogram.record(Math.max(1, Math.round(latencyMs * 1_000)));
  }

  add(other: LatencyRecorder): void {
    this.histogram.add(other.histogram);
  }

  summary(): LatencySummary {
    const { count } = this.histogram;
    if (count === 0) return { count, p50Ms: null, p95Ms: null, p99Ms: null, maxMs: null };
    const percentileMs = (percentile: number): number => this.histogram.percentile(percentile) / 1_000;
    return {
      count,
      p50Ms: percentileMs(50),
      p95Ms: percentileMs(95),
      p99Ms: percentileMs(99),
      maxMs: this.histogram.max / 1_000,
    };
  }
}
