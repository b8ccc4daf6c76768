import type { OrderRequest } from '@toystore/contracts';

/** A shopper's record of one attempted order and its outcome. */
export type OrderRecord = OrderRequest &
  (
    | { readonly kind: 'acknowledged'; readonly number: number }
    /** The store rejected the order definitively, because the product is out of stock or unknown. */
    | { readonly kind: 'refused'; readonly why: string }
    /** No definite response arrived, even after all retries. The order may exist, at most once. */
    | { readonly kind: 'unknown'; readonly why: string }
  );
