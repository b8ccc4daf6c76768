import type { StoreVerdict } from '../core/coherence-rules.js';
import type { MissReason } from '../core/coherent-cache.js';

/** How a request was answered. */
export type ServedAs =
  /** `ttlMs` is negative for an entry that is being loaded anew meanwhile. */
  | { readonly kind: 'hit'; readonly negative: boolean; readonly ttlMs: number }
  | {
      readonly kind: 'forward';
      readonly because: MissReason;
      readonly verdict: StoreVerdict | undefined;
      readonly collapsed: boolean;
      readonly detail: 'lease' | 'changing' | 'overtaken' | 'write' | 'database' | 'uncacheable' | undefined;
    }
  /** Loading failed; an entry that has outlived its time was served. */
  | { readonly kind: 'stale-on-error'; readonly ttlMs: number };
