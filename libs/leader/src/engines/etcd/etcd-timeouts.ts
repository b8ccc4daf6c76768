import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';

/** The timeout of one call, and the signal that aborts the call when it expires. */
export interface CallLimit {
  readonly ms: number;
  readonly signal: AbortSignal;
}

/** The timeouts of calls to a cluster. Each path has its own, because quick reads reveal nothing about commits. */
export class EtcdTimeouts {
  private readonly byPath = new Map<string, AdaptiveTimeout>();

  constructor(private readonly range: { readonly minMs: number; readonly maxMs: number }) {}

  msOf(path: string): number {
    return this.byPath.get(path)?.ms ?? this.range.minMs;
  }

  async run<Result>(path: string, call: (limit: CallLimit) => Promise<Result>): Promise<Result> {
    const timeout = this.byPath.getOrInsertComputed(path, () => new AdaptiveTimeout(this.range));
    const { ms } = timeout;
    const signal = AbortSignal.timeout(ms);
    const sentAt = performance.now();
    try {
      const result = await call({ ms, signal });
      timeout.responded(performance.now() - sentAt);
      return result;
    } catch (error) {
      if (signal.aborted) timeout.expired(ms);
      throw error;
    }
  }
}
