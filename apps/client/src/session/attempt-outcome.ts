import {
  CallAbortedError,
  ConnectionFailedError,
  DeadlineExceededError,
  UnexpectedAnswerError,
  type OrderOutcome,
} from '@toystore/contracts';

/** A failure after which the same request, with the same key, may be sent again. */
export interface Retryable {
  readonly kind: 'retryable';
  /** Whether it is certain that this attempt placed nothing. */
  readonly definite: boolean;
  readonly detail: string;
}

export type OrderAttempt =
  | { readonly kind: 'placed'; readonly orderNumber: number; readonly cost?: number | undefined }
  /** The store rejected the order. A retry with the same key would get the same response. */
  | { readonly kind: 'refused'; readonly reason: 'insufficient_stock' | 'unknown_product'; readonly detail: string }
  /** A response that a correct store would not send to this client. */
  | { readonly kind: 'wrong'; readonly detail: string }
  | Retryable;

export function classifyOrderResponse(response: OrderOutcome): OrderAttempt {
  switch (response.kind) {
    case 'placed':
      return { kind: 'placed', orderNumber: response.orderNumber, cost: response.cost };
    case 'insufficient_stock':
    case 'unknown_product':
      return { kind: 'refused', reason: response.kind, detail: response.detail };
    case 'invalid':
    case 'key_reused':
    case 'price_too_high':
      return { kind: 'wrong', detail: response.detail };
    case 'no_leader':
    case 'overloaded':
    case 'unavailable':
      return { kind: 'retryable', definite: true, detail: response.detail };
    case 'outcome_unknown':
      return { kind: 'retryable', definite: false, detail: response.detail };
  }
}

/** Classifies the error of a failed request. Rethrows errors other than transport failures and unexpected responses. */
export function readFailure(error: unknown): Retryable | { readonly kind: 'wrong'; readonly detail: string } {
  if (
    error instanceof ConnectionFailedError ||
    error instanceof DeadlineExceededError ||
    error instanceof CallAbortedError
  ) {
    return { kind: 'retryable', definite: error.definite, detail: error.message };
  }
  if (error instanceof UnexpectedAnswerError) {
    // The 5xx may come from a gateway or a process that is shutting down, so the outcome of the request is unknown.
    if (error.status >= 500) return { kind: 'retryable', definite: false, detail: error.message };
    return { kind: 'wrong', detail: error.message };
  }
  throw error;
}
