import { integerMember, type ProblemResponse, textMember } from './read-response.js';
import { type ComputedFields, computedOf } from '../orders/order-view.js';
import type { OrderPlacedView } from '../orders/place-order.js';
import type { ProblemExtensions } from '../problem/problem-details.js';
import type { ProblemCode } from '../problem/problem-types.js';
import { catalogVersionOf, headerNames } from '../routes.js';
import type { FieldProblem } from '../validation/field-problem.js';

/**
 * The order was placed, and is stored on a majority of the replicas. A computed field is absent if the store did not
 * record it.
 */
export interface OrderPlaced extends ComputedFields {
  readonly kind: 'placed';
  readonly orderNumber: number;
  /** Whether this is a replay of the response to an earlier request with the same idempotency key. */
  readonly replayed: boolean;
  /**
   * The catalog's version after the sale. A read that sends it in `Min-Catalog-Seq` is guaranteed to reflect the sale.
   */
  readonly version?: string | undefined;
  /** Price × quantity at the time of sale. Absent if the store did not record it. */
  readonly cost?: number | undefined;
}

/** Every outcome of an order other than `placed`. Only with `outcome_unknown` may the order have been placed. */
export type PlaceOrderRefusal =
  | { readonly kind: 'unknown_product'; readonly detail: string }
  | { readonly kind: 'insufficient_stock'; readonly detail: string }
  /** At the unit price `price`, the order would have cost more than it accepts. */
  | { readonly kind: 'price_too_high'; readonly detail: string; readonly price: number }
  | { readonly kind: 'invalid'; readonly detail: string; readonly errors: readonly FieldProblem[] }
  /** The idempotency key was already used for an order with different content. */
  | { readonly kind: 'key_reused'; readonly detail: string }
  /** No leader accepted the order before the deadline. The order was not placed. */
  | { readonly kind: 'no_leader'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  | { readonly kind: 'overloaded'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  /** The leader cannot reach the catalog, or the request arrived too slowly. The order was not placed. */
  | { readonly kind: 'unavailable'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  /** The order may have been placed. Retry with the same idempotency key. */
  | { readonly kind: 'outcome_unknown'; readonly detail: string };

/** The outcome of an order, as it is reported to the shopper. */
export type OrderOutcome = OrderPlaced | PlaceOrderRefusal;

/** The replica is not the leader, and did not execute the request. */
export interface NotLeader {
  readonly kind: 'not_leader';
  readonly detail: string;
  /** The id of the current leader, if the replica knows it. */
  readonly leader: string | undefined;
  readonly leaderUrl?: string | undefined;
  readonly term: number;
}

/** The response of one replica to an order. */
export type PlaceOrderResult = OrderOutcome | NotLeader;

export interface ProblemToSend {
  readonly code: ProblemCode;
  readonly detail: string;
  readonly retryAfterMs?: number;
  readonly errors?: readonly FieldProblem[];
  readonly extensions?: ProblemExtensions;
}

/** The retry delay in ms for an order that is rejected temporarily, if the rejection does not specify one. */
const retryAfterMsDefault = 1_000;

const codeOfRejection = {
  unknown_product: 'unknown-product',
  insufficient_stock: 'insufficient-stock',
  price_too_high: 'price-too-high',
  invalid: 'validation-failed',
  key_reused: 'key-reused',
  no_leader: 'no-leader',
  overloaded: 'overloaded',
  unavailable: 'unavailable',
  outcome_unknown: 'outcome-unknown',
} as const satisfies Record<PlaceOrderRefusal['kind'], ProblemCode>;

/** Converts a failed order to an RFC 9457 error response. Clients parse it with `readRejection` and `readNotLeader`. */
export function writeRefusal(rejection: PlaceOrderRefusal | NotLeader): ProblemToSend {
  const { kind, detail } = rejection;
  switch (kind) {
    case 'not_leader': {
      const { leader = null, leaderUrl = null, term } = rejection;
      return { code: 'not-leader', detail, extensions: { leader, leaderUrl, term } };
    }
    case 'price_too_high':
      return { code: codeOfRejection[kind], detail, extensions: { price: rejection.price } };
    case 'invalid':
      return { code: codeOfRejection[kind], detail, errors: rejection.errors };
    case 'no_leader':
    case 'overloaded':
    case 'unavailable':
      return { code: codeOfRejection[kind], detail, retryAfterMs: rejection.retryAfterMs ?? retryAfterMsDefault };
    default:
      return { code: codeOfRejection[kind], detail };
  }
}

/** Converts an error response to an order outcome. Returns `undefined` if the response does not represent one. */
export function readRejection(problem: ProblemResponse): PlaceOrderRefusal | undefined {
  const { detail, retryAfterMs } = problem;
  switch (problem.status) {
    case 400:
      if (problem.code === 'insufficient-stock') return { kind: 'insufficient_stock', detail };
      return { kind: 'invalid', detail, errors: fieldProblems(problem) };
    case 404:
      return problem.code === 'unknown-product' ? { kind: 'unknown_product', detail } : undefined;
    case 409: {
      const { price } = problem.members;
      const isAboutPrice = problem.code === 'price-too-high' && typeof price === 'number';
      return isAboutPrice ? { kind: 'price_too_high', detail, price } : undefined;
    }
    case 422:
      return { kind: 'key_reused', detail };
    case 429:
      return { kind: 'overloaded', detail, retryAfterMs };
    case 503:
      return { kind: problem.code === 'unavailable' ? 'unavailable' : 'no_leader', detail, retryAfterMs };
    case 504:
      return { kind: 'outcome_unknown', detail };
    default:
      return undefined;
  }
}

/** Parses the leader hint of a 421 response. Its `leader` member is either an id or an object with an `id`. */
export function readNotLeader(problem: ProblemResponse): NotLeader {
  const { leader } = problem.members as { leader?: unknown };
  const id = typeof leader === 'object' && leader !== null ? (leader as { id?: unknown }).id : leader;
  return {
    kind: 'not_leader',
    detail: problem.detail,
    leader: typeof id === 'string' && id !== '' ? id : textMember(problem, 'leaderId'),
    leaderUrl: textMember(problem, 'leaderUrl'),
    term: integerMember(problem, 'term', 0),
  };
}

/** Returns the response headers for a placed order. The order number is in the body, and `readPlaced` parses both. */
export function writePlacedHeaders({ replayed, version }: OrderPlaced): Record<string, string> {
  return {
    ...(replayed && { [headerNames.idempotencyReplayed]: 'true' }),
    ...(version !== undefined && { [headerNames.minCatalogSeq]: version }),
  };
}

/** Reads a placed order from the body and the headers of a response. */
export function readPlaced(view: OrderPlacedView, headers: Readonly<Record<string, unknown>>): OrderPlaced {
  return {
    kind: 'placed',
    orderNumber: view.order_number,
    replayed: headers[headerNames.idempotencyReplayed] === 'true',
    version: catalogVersionOf(headers[headerNames.minCatalogSeq]),
    ...computedOf(view),
  };
}

function fieldProblems(problem: ProblemResponse): FieldProblem[] {
  const { errors } = problem.members as { errors?: unknown };
  if (!Array.isArray(errors)) return [];
  return errors.flatMap((entry: unknown) => {
    const { pointer, detail } = (entry ?? {}) as { pointer?: unknown; detail?: unknown };
    return typeof pointer === 'string' && typeof detail === 'string' ? [{ pointer, detail }] : [];
  });
}
