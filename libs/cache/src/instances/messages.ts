import { isCacheKey, type CacheKey } from '../core/cache-key.js';
import type { PendingInvalidation } from '../core/cache-session.js';
import { parseSession } from '../core/session.js';
import { isVersionPart } from '../core/version.js';
import { everything } from '../serving/group-keys.js';

/**
 * The duration of a lease. It is not configurable, because a new leader must wait out the leases of its predecessor,
 * which may run a different release.
 */
export const leaseMs = 2_000;
export const heartbeatMs = 500;

/** The maximum number of keys in one message. A longer list becomes `everything`, which invalidates all keys. */
export const keysPerChangeMax = 1_000;

/** A write that has begun, and that no leader has confirmed yet. */
export interface OpenChange {
  readonly id: string;
  readonly keys: readonly CacheKey[];
}

export interface Registration {
  readonly session: string;
  readonly grant: number;
}

/**
 * A request from an instance to the leader. The leader never initiates a call. It delivers invalidations by responding
 * to a waiting `poll`.
 */
export type Call =
  | { readonly kind: 'register'; readonly session: string }
  | {
      readonly kind: 'heartbeat';
      readonly holder: Registration | undefined;
      readonly open: readonly OpenChange[];
      /** Release 0.11.0 ends its short writes here instead of in `tell`. */
      readonly ended?: readonly string[];
    }
  | { readonly kind: 'poll'; readonly session: string; readonly acknowledged: readonly PendingInvalidation[] }
  | { readonly kind: 'leave'; readonly session: string }
  | { readonly kind: 'note'; readonly change: OpenChange }
  /** Only release 0.11.0 sends this call. See `early-invalidations.ts`. */
  | { readonly kind: 'hold-off'; readonly change: OpenChange; readonly ms: number; readonly session?: string }
  | {
      readonly kind: 'tell';
      readonly keys: readonly CacheKey[];
      /** The IDs of writes that can no longer commit anything, so that the leader can stop tracking them. */
      readonly ended: readonly string[];
      /** The caller's lease session. The leader skips it, because the caller removes the keys itself. */
      readonly session: string | undefined;
    };

export type CallResponse =
  | { readonly kind: 'done' }
  | { readonly kind: 'granted'; readonly grant: number }
  | {
      readonly kind: 'known';
      readonly leaseMs: number;
      readonly invalidations: readonly PendingInvalidation[];
      /** Only release 0.11.0 sends this field. */
      readonly holdOffs?: readonly { readonly ms: number }[];
    }
  /** The caller's lease session has ended, or the leader has rejected its request for a new one. */
  | { readonly kind: 'void' }
  | { readonly kind: 'not-leader' };

/** Removes duplicate keys. If over `keysPerChangeMax` remain, it returns the key that invalidates everything. */
export function bounded(keys: Iterable<CacheKey>): readonly CacheKey[] {
  const distinct = new Set(keys);
  return distinct.size > keysPerChangeMax ? [everything] : [...distinct];
}

const fieldsOf = (value: unknown) => Object(value) as Readonly<Record<string, unknown>>;
const isListOf = (value: unknown, isItem: (item: unknown) => boolean) => Array.isArray(value) && value.every(isItem);
const isKey = (value: unknown) => value === everything || isCacheKey(value);
const isId = (value: unknown) => parseSession(value) !== undefined;
const isChange = (value: unknown) => isId(fieldsOf(value)['id']) && isListOf(fieldsOf(value)['keys'], isKey);
const isInvalidation = (value: unknown) => isKey(fieldsOf(value)['key']) && isVersionPart(fieldsOf(value)['sequence']);

export function isCall(value: unknown): value is Call {
  const { kind, session, holder, open, acknowledged, change, keys, ended, ms } = fieldsOf(value);
  switch (kind) {
    case 'register':
    case 'leave':
      return isId(session);
    case 'heartbeat':
      return (
        (holder === undefined || isId(fieldsOf(holder)['session'])) &&
        isListOf(open, isChange) &&
        isListOf(ended ?? [], isId)
      );
    case 'poll':
      return isId(session) && isListOf(acknowledged, isInvalidation);
    case 'note':
      return isChange(change);
    case 'hold-off':
      return isChange(change) && typeof ms === 'number';
    case 'tell':
      return isListOf(keys, isKey) && isListOf(ended, isId);
    default:
      return false;
  }
}
