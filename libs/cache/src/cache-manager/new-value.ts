import type { CacheKey } from '../core/cache-key.js';
import { offer, type LoadResult, type RetentionOptions } from '../core/coherent-cache.js';
import { storedKeyOfBridge, type StoredKey } from '../core/stored-key.js';
import { UnversionedValueError } from '../serving/cache-errors.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentLoad, isLoading } from '../serving/call-context.js';
import { dropDifferingCopies } from '../serving/differing-copies.js';
import { slotOf } from '../serving/direct-read.js';
import { toResult } from '../serving/load-result.js';
import { loadedFrom } from '../serving/loaded.js';
import { fillSource } from '../serving/nested-reads.js';
import { UncopyableError } from '../serving/response/copy.js';
import { digestOf } from '../serving/response/digest.js';
import type { Payload } from '../serving/response/payload.js';

/** The value of one `set`, and its two effects on this instance. */
export class NewValue {
  /** Undefined for an absence, and for a value that cannot be copied. */
  readonly payload: Payload | undefined;
  readonly digest: string | undefined;
  readonly groups: readonly CacheKey[];
  /** The time at which the TTL that the caller has requested ends. */
  readonly expiresMs: number;
  private readonly slot: StoredKey;
  private readonly result: LoadResult<Payload> | undefined;

  /** @throws UnversionedValueError if another service owns the data and the value has no version. */
  constructor(
    private readonly runtime: CacheRuntime,
    readonly key: CacheKey,
    readonly given: unknown,
    keep: RetentionOptions,
  ) {
    const stored = storedKeyOfBridge(key);
    this.slot = slotOf(runtime, stored);
    try {
      this.result = toResult(runtime, stored, loadedFrom(given), { keep });
    } catch (error) {
      if (error instanceof UnversionedValueError) runtime.counters.unversionedSetsRefused += 1;
      if (!(error instanceof UncopyableError)) throw error;
      runtime.advice.uncopyable(key, error);
    }
    this.groups = this.result?.groups ?? [];
    this.payload = this.result?.kind === 'value' ? this.result.value : undefined;
    this.digest = this.payload && digestOf(this.payload, this.groups);
    this.expiresMs = runtime.scheduler.now() + (keep.ttlMs ?? Infinity);
  }

  dropOtherCopies(): void {
    const { runtime, key, digest } = this;
    const value = {
      digest,
      version: this.result?.version,
      slot: this.slot,
      isFromOwnLoad: isLoading(runtime, key),
    };
    fillSource(runtime, key, { digest }, () => dropDifferingCopies(runtime.state, key, value));
    currentLoad()?.add(this.groups);
  }

  store(): boolean {
    const { runtime, slot, result } = this;
    return result !== undefined && offer(runtime.state, slot, result, runtime.scheduler.now()) === 'stored';
  }
}
