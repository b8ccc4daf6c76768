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

/**
 * The longest time for which instances stop caching a key that is being written. A longer pause would cost readers more
 * than it saves the writer. The pause must also end before a new leader grants leases (`quietMs` after its election),
 * even if the old leader last verified its leadership `proofLastsMs` earlier.
 */
export const holdOffMsMax = 5;

/** The maximum number of keys in one message. A longer list becomes `everything`, which invalidates all keys. */
export const keysPerChangeMax = 1_000;

/**
 * If more instances than this hold a lease, all invalidations go through the leader. Notifying the instances directly
 * would make each writer connect to all of them.
 */
export const holdersWithPeersMax = 16;

/** A write that has begun, and that no leader has confirmed yet. */
export interface OpenChange {
  readonly id: string;
  readonly keys: readonly CacheKey[];
}

export interface NoteUpdates {
  readonly open: readonly OpenChange[];
  /** The IDs of writes that can no longer commit anything, and that need no further invalidation. */
  readonly ended?: readonly string[];
}

/** An instruction to cache nothing under `key` for `ms`, counted from the arrival of the message. */
export interface HoldOff {
  readonly key: CacheKey;
  readonly ms: number;
}

export interface Registration {
  readonly session: string;
  readonly grant: number;
}

/** An instance with a cache lease, to which a writing instance can send invalidations without the leader. */
export interface Peer {
  readonly session: string;
  readonly url: string;
}

/**
 * An invalidation that a writer sends directly to the process that holds `session`. With `ms`, the receiver also caches
 * nothing under the keys for that long.
 */
export interface PeerCall {
  readonly kind: 'drop';
  readonly session: string;
  readonly keys: readonly CacheKey[];
  readonly ms?: number | undefined;
}

/** The cache instances that the leader does not notify of an invalidation, identified by their lease sessions. */
export interface ExcludedInstances {
  /** Identifies the calling instance's cache lease. That instance removes the invalidated keys itself. */
  readonly session: string | undefined;
  /** The lease sessions of the instances to which the caller sends the invalidation itself, and for which it waits. */
  readonly peers?: readonly string[];
}

/**
 * A request from an instance to the leader. The leader never initiates a call. It delivers invalidations by responding
 * to a waiting `poll`.
 */
export type Call =
  | {
      readonly kind: 'register';
      readonly session: string;
      readonly url?: string | undefined;
    }
  | ({ readonly kind: 'heartbeat'; readonly holder: Registration | undefined } & NoteUpdates)
  | { readonly kind: 'poll'; readonly session: string; readonly acknowledged: readonly PendingInvalidation[] }
  | { readonly kind: 'leave'; readonly session: string }
  | { readonly kind: 'note'; readonly change: OpenChange }
  /** Sent before a commit. It registers the write, invalidates its keys, and suspends their caching for `ms`. */
  | ({ readonly kind: 'hold-off'; readonly change: OpenChange; readonly ms: number } & ExcludedInstances)
  | ({
      readonly kind: 'tell';
      readonly keys: readonly CacheKey[];
      /** The IDs of writes that can no longer commit anything, so that the leader can stop tracking them. */
      readonly ended: readonly string[];
    } & ExcludedInstances);

export type CallResponse =
  | { readonly kind: 'done' }
  | { readonly kind: 'granted'; readonly grant: number }
  | {
      readonly kind: 'known';
      readonly leaseMs: number;
      readonly invalidations: readonly PendingInvalidation[];
      readonly holdOffs?: readonly HoldOff[];
      readonly peers?: readonly Peer[];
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
const isHoldOffMs = (value: unknown) => typeof value === 'number' && value >= 0 && value <= holdOffMsMax;

export function isPeerCall(value: unknown): value is PeerCall {
  const { kind, session, keys, ms } = fieldsOf(value);
  return kind === 'drop' && typeof session === 'string' && isListOf(keys, isKey) && isHoldOffMs(ms ?? 0);
}

export function isCall(value: unknown): value is Call {
  const { kind, session, holder, open, acknowledged, change, keys, ended, ms, url, peers } = fieldsOf(value);
  switch (kind) {
    case 'register':
      return isId(session) && typeof (url ?? '') === 'string';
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
      return isChange(change) && isHoldOffMs(ms) && Array.isArray(peers ?? []);
    case 'tell':
      return isListOf(keys, isKey) && isListOf(ended, isId) && Array.isArray(peers ?? []);
    default:
      return false;
  }
}
