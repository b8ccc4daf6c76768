import { isCacheKey } from '../core/cache-key.js';
import type { PendingInvalidation } from '../core/cache-session.js';
import { sessionPattern } from '../core/session.js';
import { invalidationsPerResponseMax } from '../core/subscriber-ledger.js';
import { ShapeReader, type Parsed } from './shape.js';

/** Body of `POST /subscribers`. */
export interface SubscribeRequest {
  readonly id: string;
  /** Identifies this subscription, as `<random process ID>.<subscription counter>`. See `Session`. */
  readonly session: string;
  readonly callbackUrl: string;
  /** A random token with which the data owner authenticates its invalidations, in the `Cache-Capability` header. */
  readonly capability?: string | undefined;
}

/** Body of the 201 response to `POST /subscribers`. */
export interface SubscribeResponse {
  readonly epoch: number;
  /**
   * A number that the subscriber must echo in every heartbeat. The first heartbeat that echoes it obtains the first
   * lease.
   */
  readonly grant: number;
  readonly heartbeatMs: number;
}

/** Body of `PUT /subscribers/:id/heartbeat`. */
export interface HeartbeatRequest {
  readonly session: string;
  readonly epoch: number;
  readonly grant: number;
  readonly acknowledged: readonly PendingInvalidation[];
}

/**
 * Body of the 200 response to a heartbeat. After a 410 response, the subscriber must empty its cache and register
 * again.
 */
export interface HeartbeatResponse {
  readonly epoch: number;
  /** The duration of the renewed lease, or 0 if this heartbeat did not renew it. */
  readonly leaseMs: number;
  /** The highest write sequence number that the owner has announced so far. */
  readonly sequence: number;
  readonly invalidations: readonly PendingInvalidation[];
}

const countRange = { min: 0, max: Number.MAX_SAFE_INTEGER };
const leaseRange = { min: 0, max: 600_000 };
const subscriberId = { pattern: /^[\x21-\x7e]{1,128}$/, requirement: 'must be 1 to 128 visible ASCII characters' };
const session = { pattern: sessionPattern, requirement: 'must be <32 lower-case hexadecimal digits>.<ordinal>' };
const capability = { pattern: /^[0-9a-f]{64}$/, requirement: 'must be 64 lower-case hexadecimal digits' };
const url = {
  pattern: /^https?:\/\/[\x21-\x7e]{1,512}$/,
  requirement: 'must be an http(s) URL of at most 512 characters',
};

export function isSubscriberId(text: string): boolean {
  return subscriberId.pattern.test(text);
}

export function parseSubscribeRequest(body: unknown): Parsed<SubscribeRequest> {
  const read = new ShapeReader(body, ['id', 'session', 'callbackUrl', 'capability']);
  return read.result({
    id: read.text('id', subscriberId),
    session: read.text('session', session),
    callbackUrl: read.text('callbackUrl', url),
    capability: read.optionalText('capability', capability),
  });
}

export function parseSubscribeResponse(body: unknown): Parsed<SubscribeResponse> {
  const read = new ShapeReader(body, ['epoch', 'grant', 'heartbeatMs']);
  return read.result({
    epoch: read.integer('epoch', countRange),
    grant: read.integer('grant', countRange),
    heartbeatMs: read.integer('heartbeatMs', { min: 1, max: 600_000 }),
  });
}

export function parseHeartbeatRequest(body: unknown): Parsed<HeartbeatRequest> {
  const read = new ShapeReader(body, ['session', 'epoch', 'grant', 'acknowledged']);
  return read.result({
    session: read.text('session', session),
    epoch: read.integer('epoch', countRange),
    grant: read.integer('grant', countRange),
    acknowledged: read.list('acknowledged', invalidationsPerResponseMax, parsePendingInvalidation),
  });
}

export function parseHeartbeatResponse(body: unknown): Parsed<HeartbeatResponse> {
  const read = new ShapeReader(body, ['epoch', 'leaseMs', 'sequence', 'invalidations']);
  return read.result({
    epoch: read.integer('epoch', countRange),
    leaseMs: read.integer('leaseMs', leaseRange),
    sequence: read.integer('sequence', countRange),
    invalidations: read.list('invalidations', invalidationsPerResponseMax, parsePendingInvalidation),
  });
}

function parsePendingInvalidation(item: unknown, at: string): Parsed<PendingInvalidation> {
  const read = new ShapeReader(item, ['key', 'sequence'], at);
  const key = read.text('key', { pattern: /^[^/]+\//, requirement: 'must be collection/name' });
  const sequence = read.integer('sequence', countRange);
  if (isCacheKey(key)) return read.result({ key, sequence });
  if (read.problems.length === 0) read.report('key', 'is too long');
  return { ok: false, problems: read.problems };
}
