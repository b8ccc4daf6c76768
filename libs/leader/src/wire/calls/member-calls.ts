import type { MemberOptions, GroupMember } from '../../primitives/member.js';
import { type Dispatcher, Pool } from '../../primitives/undici.js';
import { lookUpHost } from '../../primitives/host-lookup.js';
import { keepAliveDelayMs } from '../../primitives/keep-alive.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import { sendInBackground, sendInTrace } from '../../primitives/tracing.js';
import { type CallerAuth, sendSigned } from '../signing/signature.js';
import { groupHeader } from '../group-id/introduction.js';
import { type MemberRejections, summarizeBody, wrongReceiverStatuses } from '../transport/member-rejections.js';
import { type MemberReply, parseMemberStatus } from './member-status.js';
import { parseJson } from '../../primitives/parse-json.js';

/** A member's response to a nomination, which is a request that it start an election. */
export type NominationReply =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'failed'; readonly why: string };

/**
 * The client through which a `LeaderDirectory` calls the members. `HttpMemberCalls` is the real implementation, and
 * tests provide scripted ones.
 */
export interface MemberCalls {
  /** Requests the member's status. The promise never rejects, because a failure is returned in the reply. */
  status(member: MemberOptions, timeoutMs: number): Promise<MemberReply>;
  /**
   * Requests that the member start an election. The promise never rejects, because a failure is returned in the reply.
   */
  nominate(
    member: MemberOptions,
    nomination: { readonly observedTerm: number; readonly nominee: string; readonly suspect?: string },
    timeoutMs: number,
  ): Promise<NominationReply>;
  /** Notifies the member of a term's leader. Resolves with the reason if delivery failed, and never rejects. */
  hint(
    member: MemberOptions,
    hint: { readonly term: number; readonly leader: string },
    timeoutMs: number,
  ): Promise<string | undefined>;
  close(): Promise<void>;
}

/**
 * Calls to these routes are made on behalf of application code, and continue its trace. All other calls are background
 * work.
 */
const tracedRoutes = new Set(['/leader/proposals', '/leader/read-index', '/leader/job-requests']);
/** Late status requests occupy up to half of these connections. */
const connectionsPerMember = 8;
/**
 * The maximum number of connection pools. It exceeds the number of members that a `LeaderDirectory` can know at a time,
 * so a pool that is in use is never evicted.
 */
const poolsMax = 64;
const responseBytesMaxDefault = 64 * 1024;
const connectTimeoutMsDefault = 1000;

/** Sends `GET /leader/status`, `POST /leader/nominations` and `POST /leader/hints` over keep-alive connections. */
export class HttpMemberCalls implements MemberCalls {
  private readonly pools = new Map<string, Pool>();
  /** Discarded pools that still have requests in flight. */
  private readonly draining = new Set<Pool>();
  private readonly hasResponded = new WeakSet<Pool>();

  /**
   * @param introduction - Returns the `x-leader-group` header, which describes the caller's group, or undefined to omit
   * it.
   * @param disconnected - Called when a member has closed a connection.
   */
  constructor(
    private readonly group: string,
    private readonly auth: CallerAuth,
    private readonly introduction: () => string | undefined = () => undefined,
    private readonly rejections?: MemberRejections,
    private readonly disconnected?: () => void,
    private readonly limits: { readonly responseBytesMax?: number; readonly connectTimeoutMs?: number } = {},
  ) {}

  async status(member: MemberOptions, timeoutMs: number): Promise<MemberReply> {
    try {
      const path = `/leader/status?group=${this.group}`;
      const { status, json, text } = await this.call(member, 'GET', path, undefined, timeoutMs);
      const parsed = status === 200 ? parseMemberStatus(member.id, json) : undefined;
      if (parsed !== undefined) {
        this.rejections?.responded(member.id);
        return { kind: 'status', status: parsed };
      }
      this.discard(member);
      this.rejections?.refused({ member: member.id, url: member.url + path, status, response: summarizeBody(text) });
      return { kind: 'silent', why: rejectionIn(status, json, `a body that is not the status of ${member.id}`) };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return { kind: code === 'ECONNREFUSED' ? 'gone' : 'silent', why: message };
    }
  }

  /** Queries whether a member is fit to lead. Rejects if there is no usable response. */
  async isFit(member: MemberOptions, timeoutMs: number, needs = { jobs: false }): Promise<boolean> {
    const path = `/leader/fitness?group=${this.group}`;
    const { status, json } = await this.call(member, 'GET', path, undefined, timeoutMs);
    const { id, fit, hasJobs } = (json ?? {}) as Readonly<Record<string, unknown>>;
    if (status === 200 && id === member.id && typeof fit === 'boolean')
      return fit && !(needs.jobs && hasJobs === false);
    this.discard(member);
    throw new Error(rejectionIn(status, json, `a body that is not the fitness of ${member.id}`));
  }

  /** Downloads a named byte array that a snapshot refers to. Rejects if the member lacks it or does not respond. */
  async snapshotPart(member: GroupMember, name: string, timeoutMs: number): Promise<Uint8Array> {
    const path = `/leader/snapshot-part?group=${this.group}&name=${name}`;
    const { status, json } = await this.call(member, 'GET', path, undefined, timeoutMs);
    const { base64 } = (json ?? {}) as { readonly base64?: unknown };
    if (status === 200 && typeof base64 === 'string') return Buffer.from(base64, 'base64');
    throw new Error(rejectionIn(status, json, 'a body that is not a snapshot part'));
  }

  async nominate(member: MemberOptions, nomination: object, timeoutMs: number): Promise<NominationReply> {
    try {
      const body = { group: this.group, ...nomination };
      const { status, json } = await this.call(member, 'POST', '/leader/nominations', body, timeoutMs);
      const { accepted, why } = (json ?? {}) as { accepted?: unknown; why?: unknown };
      if (status !== 200) return { kind: 'failed', why: rejectionIn(status, json) };
      return accepted === true ? { kind: 'accepted' } : { kind: 'refused', why: String(why) };
    } catch (error) {
      return { kind: 'failed', why: (error as Error).message };
    }
  }

  async hint(member: MemberOptions, hint: object, timeoutMs: number): Promise<string | undefined> {
    try {
      const body = { group: this.group, ...hint };
      const { status, json } = await this.call(member, 'POST', '/leader/hints', body, timeoutMs);
      return status === 200 ? undefined : rejectionIn(status, json);
    } catch (error) {
      return (error as Error).message;
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.pools.values(), ...this.draining].map((pool) => pool.destroy()));
  }

  /** The number of members for which a connection pool exists. */
  get peers(): number {
    return this.pools.size;
  }

  /** @param given - The request body. A `Buffer` is sent as it is, and any other object as JSON. */
  async call(
    member: MemberOptions,
    method: 'GET' | 'POST',
    route: string,
    given: object | undefined,
    timeoutMs: number,
  ): Promise<{ readonly status: number; readonly json: unknown; readonly text: string }> {
    const path = splitMemberUrl(member.url).path + route;
    const isRaw = Buffer.isBuffer(given);
    const body = given === undefined || isRaw ? given : Buffer.from(JSON.stringify(given));
    const signal = AbortSignal.timeout(timeoutMs);
    const introduction = this.introduction();
    const headers = {
      ...(body && { 'content-type': isRaw ? 'application/octet-stream' : 'application/json' }),
      ...(introduction !== undefined && { [groupHeader]: introduction }),
    };
    const send = (signature: Record<string, string>): Promise<Dispatcher.ResponseData> =>
      (tracedRoutes.has(route) ? sendInTrace : sendInBackground)((trace) =>
        this.pool(member).request({
          method,
          path,
          headers: { ...headers, ...trace, ...signature },
          body: body ?? null,
          signal,
        }),
      );
    const call = { method, path, body: body ?? new Uint8Array() };
    const pool = this.pool(member);
    try {
      const { status, text } = await sendSigned(this.auth, member, call, send);
      this.hasResponded.add(pool);
      if (wrongReceiverStatuses.has(status)) this.discard(member, pool);
      return { status, json: parseJson(text), text };
    } catch (error) {
      // On a slow link, a new pool may time out only because of its handshake, which the next call must not repeat.
      if (signal.aborted && this.hasResponded.has(pool)) this.discard(member, pool);
      throw error;
    }
  }

  /**
   * Makes later calls use new connections, which resolve the member's name again. If one connection is dead or leads to
   * another process, the others probably do the same.
   */
  private discard(member: MemberOptions, pool = this.pools.get(keyOf(member))): void {
    if (pool === undefined || pool.destroyed || pool !== this.pools.get(keyOf(member))) return;
    this.pools.delete(keyOf(member));
    this.draining.add(pool);
    pool.close(() => this.draining.delete(pool));
  }

  private pool(member: MemberOptions): Pool {
    const key = keyOf(member);
    const existing = this.pools.get(key);
    const pool =
      existing ??
      new Pool(splitMemberUrl(member.url).origin, {
        connections: connectionsPerMember,
        allowH2: false,
        pipelining: 1,
        connectTimeout: this.limits.connectTimeoutMs ?? connectTimeoutMsDefault,
        connect: { lookup: lookUpHost, keepAliveInitialDelay: keepAliveDelayMs },
        keepAliveTimeout: 60_000,
        maxResponseSize: this.limits.responseBytesMax ?? responseBytesMaxDefault,
      });
    if (existing === undefined && this.disconnected !== undefined) pool.on('disconnect', this.disconnected);
    // Reinsert the pool, so that the map's first entry is always the least recently used.
    this.pools.delete(key);
    this.pools.set(key, pool);
    for (const [oldest, idle] of this.pools) {
      if (this.pools.size <= poolsMax) break;
      this.pools.delete(oldest);
      void idle.destroy();
    }
    return pool;
  }
}

function keyOf({ id, url }: MemberOptions): string {
  return `${id} ${url}`;
}

/**
 * Describes an unexpected response. It uses the `detail` of the response's problem details (RFC 9457), if there is one.
 */
function rejectionIn(status: number, json: unknown, otherwise?: string): string {
  const { detail } = (json ?? {}) as { readonly detail?: unknown };
  if (typeof detail === 'string') return `it responded with ${status}: ${detail}`;
  return otherwise === undefined ? `it responded with ${status}` : `it responded with ${status} and ${otherwise}`;
}
