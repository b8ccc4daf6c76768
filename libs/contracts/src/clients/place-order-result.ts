import { integerMember, type ProblemAnswer, textMember } from './answer.js';
import type { OrderPlacedView } from '../orders/place-order.js';
import type { ProblemExtensions } from '../problem/problem-details.js';
import type { ProblemCode } from '../problem/problem-types.js';
import { catalogVersionOf, headerNames } from '../routes.js';
import type { FieldProblem } from '../validation/field-problem.js';

/** The order exists, on a majority of the replicas. */
export interface OrderPlaced {
  readonly kind: 'placed';
  readonly orderNumber: number;
  /** Whether this repeats an earlier answer to the same key. */
  readonly replayed: boolean;
  /** The catalog's version after the sale: a read that sends it along (`Min-Catalog-Seq`) shows the sale. */
  readonly version?: string | undefined;
  /** Price × quantity at the time of sale. Absent if it was not requested, or if the store did not record it. */
  readonly cost?: number | undefined;
}

/** Every way in which an order is answered without being placed. Only `outcome_unknown` may have placed it. */
export type PlaceOrderRefusal =
  | { readonly kind: 'unknown_product'; readonly detail: string }
  | { readonly kind: 'insufficient_stock'; readonly detail: string }
  | { readonly kind: 'invalid'; readonly detail: string; readonly errors: readonly FieldProblem[] }
  /** The key belongs to an order of something else. */
  | { readonly kind: 'key_reused'; readonly detail: string }
  /** No leader could take the order before the deadline; certainly not placed. */
  | { readonly kind: 'no_leader'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  | { readonly kind: 'overloaded'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  /** There is a leader, but something that it needs (the catalog) cannot be reached; certainly not placed. */
  | { readonly kind: 'unavailable'; readonly detail: string; readonly retryAfterMs?: number | undefined }
  /** The order may have been placed; ask again with the same key. */
  | { readonly kind: 'outcome_unknown'; readonly detail: string };

/** How an order ended, as its shopper hears it. */
export type OrderOutcome = OrderPlaced | PlaceOrderRefusal;

/** The replica is not the leader, and did nothing. */
export interface NotLeader {
  readonly kind: 'not_leader';
  readonly detail: string;
  /** The id of the leader that the replica knows. */
  readonly leader: string | undefined;
  readonly leaderUrl?: string | undefined;
  readonly term: number;
}

/** What one replica answers to an order. */
export type PlaceOrderResult = OrderOutcome | NotLeader;

/** An error answer before it is sent. */
export interface ProblemToSend {
  readonly code: ProblemCode;
  readonly detail: string;
  readonly retryAfterMs?: number;
  readonly errors?: readonly FieldProblem[];
  readonly extensions?: ProblemExtensions;
}

/** How long to stay away from a store that cannot take an order now and does not say for how long, ms. */
const retryAfterMsDefault = 1_000;

const codeOfRefusal = {
  unknown_product: 'unknown-product',
  insufficient_stock: 'insufficient-stock',
  invalid: 'validation-failed',
  key_reused: 'key-reused',
  no_leader: 'no-leader',
  overloaded: 'overloaded',
  unavailable: 'unavailable',
  outcome_unknown: 'outcome-unknown',
} as const satisfies Record<PlaceOrderRefusal['kind'], ProblemCode>;

/** Writes an order that was not placed as a problem. `readRefusal` and `readNotLeader` read it. */
export function writeRefusal(refusal: PlaceOrderRefusal | NotLeader): ProblemToSend {
  const { kind, detail } = refusal;
  switch (kind) {
    case 'not_leader': {
      const { leader = null, leaderUrl = null, term } = refusal;
      return { code: 'not-leader', detail, extensions: { leader, leaderUrl, term } };
    }
    case 'invalid':
      return { code: codeOfRefusal[kind], detail, errors: refusal.errors };
    case 'no_leader':
    case 'overloaded':
    case 'unavailable':
      return { code: codeOfRefusal[kind], detail, retryAfterMs: refusal.retryAfterMs ?? retryAfterMsDefault };
    default:
      return { code: codeOfRefusal[kind], detail };
  }
}

/** Reads a refusal out of an error answer; `undefined` for one that is none. */
export function readRefusal(problem: ProblemAnswer): PlaceOrderRefusal | undefined {
  const { detail, retryAfterMs } = problem;
  switch (problem.status) {
    case 400:
      if (problem.code === 'insufficient-stock') return { kind: 'insufficient_stock', detail };
      return { kind: 'invalid', detail, errors: fieldProblems(problem) };
    case 404:
      return problem.code === 'unknown-product' ? { kind: 'unknown_product', detail } : undefined;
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

/** Reads the hint of a 421; `leader` may be an id or an object that holds one. */
export function readNotLeader(problem: ProblemAnswer): NotLeader {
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

/** Writes what the answer to a placed order says beside its body, which has the number. `readPlaced` reads both. */
export function writePlacedHeaders({ replayed, version }: OrderPlaced): Record<string, string> {
  return {
    ...(replayed && { [headerNames.idempotencyReplayed]: 'true' }),
    ...(version !== undefined && { [headerNames.minCatalogSeq]: version }),
  };
}

/** Reads a placed order from the body and the headers of a response. */
export function readPlaced(
  { order_number: orderNumber, cost }: OrderPlacedView,
  headers: Readonly<Record<string, unknown>>,
): OrderPlaced {
  return {
    kind: 'placed',
    orderNumber,
    replayed: headers[headerNames.idempotencyReplayed] === 'true',
    version: catalogVersionOf(headers[headerNames.minCatalogSeq]),
    ...(cost !== undefined && { cost }),
  };
}

function fieldProblems(problem: ProblemAnswer): FieldProblem[] {
  const { errors } = problem.members as { errors?: unknown };
  if (!Array.isArray(errors)) return [];
  return errors.flatMap((entry: unknown) => {
    const { pointer, detail } = (entry ?? {}) as { pointer?: unknown; detail?: unknown };
    return typeof pointer === 'string' && typeof detail === 'string' ? [{ pointer, detail }] : [];
  });
}
