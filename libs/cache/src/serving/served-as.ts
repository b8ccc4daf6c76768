import type { MissReason, StoreVerdict } from '../core/coherent-cache.js';

/** Why a load was not an ordinary miss. */
export type ForwardDetail = 'lease' | 'overtaken' | 'write' | 'database' | 'uncacheable' | 'paused' | undefined;

export type ServedAs =
  /**
   * A cached entry was served. `ttlMs` is negative if the entry has expired and is being reloaded.
   */
  | { readonly kind: 'hit'; readonly negative: boolean; readonly ttlMs: number }
  | {
      readonly kind: 'forward';
      readonly because: MissReason;
      readonly verdict: StoreVerdict | undefined;
      readonly collapsed: boolean;
      readonly detail: ForwardDetail;
    }
  /** The load failed, so an expired entry was served. */
  | { readonly kind: 'stale-on-error'; readonly ttlMs: number };

export function counterOf(detail: ForwardDetail): 'passes' | 'bypasses' | 'misses' {
  if (detail === 'lease' || detail === 'database') return 'passes';
  return detail === 'write' || detail === 'paused' ? 'bypasses' : 'misses';
}
