import type { StoreVerdict } from '../core/coherence-rules.js';
import type { MissReason } from '../core/coherent-cache.js';

export type ServedAs =
  /**
   * A cached entry was served. `ttlMs` is negative if the entry has expired and is being reloaded in the background.
   */
  | { readonly kind: 'hit'; readonly negative: boolean; readonly ttlMs: number }
  | {
      readonly kind: 'forward';
      readonly because: MissReason;
      readonly verdict: StoreVerdict | undefined;
      readonly collapsed: boolean;
      readonly detail: 'lease' | 'changing' | 'overtaken' | 'write' | 'database' | 'uncacheable' | 'paused' | undefined;
    }
  /** The load failed, so an expired entry was served. */
  | { readonly kind: 'stale-on-error'; readonly ttlMs: number };
