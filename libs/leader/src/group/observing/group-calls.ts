import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import { HttpMemberCalls } from '../../wire/calls/member-calls.js';
import { leaderErrorFrom } from '../../primitives/errors/leader-error-from.js';
import type { CallerAuth } from '../../wire/signing/signature.js';
import type { MemberOptions } from '../../primitives/member.js';
import { encodeIntroduction } from '../../wire/group-id/introduction.js';
import type { Outcome } from '../replicated-log/replicated-log.js';
import { type LogResponse, parseLogResponse } from './log-response.js';

/** The maximum size of a response. It must fit a snapshot of the whole state, encoded as Base64 in JSON. */
const responseBytesMax = 512 * 1024 * 1024;
const stateTimeoutMs = 60_000;

/**
 * The HTTP calls that observers make to members, and that followers make to the leader for jobs. If a member responds
 * with an error of this package, the call rejects with it.
 */
export class GroupCalls extends HttpMemberCalls {
  /**
   * The id of the observed group. It prevents calls to a different group that has the same name and a member's address.
   */
  groupId: string | undefined;
  private readonly logTimeout = new AdaptiveTimeout({ minMs: 2000, maxMs: 8000 });

  constructor(
    private readonly name: string,
    auth: CallerAuth,
  ) {
    const introduction = (): string | undefined =>
      this.groupId && encodeIntroduction({ groupId: this.groupId, isSettled: true, url: undefined });
    super(name, auth, introduction, undefined, undefined, { responseBytesMax });
  }

  /** Resolves to true if any HTTP server responds at the member's URL. Never rejects. */
  async responds(member: MemberOptions, timeoutMs: number): Promise<boolean> {
    const responded = this.call(member, 'GET', `/leader/status?group=${this.name}`, undefined, timeoutMs);
    return responded.then(
      () => true,
      () => false,
    );
  }

  async log(member: MemberOptions, after: number): Promise<LogResponse> {
    const path = `/leader/log?group=${this.name}&after=${after}`;
    // A request from the start of the log may return a snapshot of the whole state, so it gets a longer timeout.
    const timeoutMs = after === 0 ? stateTimeoutMs : this.logTimeout.ms;
    const sentAt = performance.now();
    const body = await this.send(member, 'GET', path, timeoutMs).catch((error: unknown) => {
      this.logTimeout.expired(performance.now() - sentAt);
      throw error;
    });
    this.logTimeout.responded(performance.now() - sentAt);
    const response = parseLogResponse(body);
    if (response === undefined)
      throw new Error(`${member.url} sent a response that is not the log of group ${this.name}`);
    const groupId = response.status.groupId ?? this.groupId;
    this.groupId ??= groupId;
    if (groupId !== this.groupId) throw new Error(`${member.url} belongs to group ${groupId}, not ${this.groupId}`);
    return response;
  }

  /**
   * Requests a read index from the leader. Every write that was acknowledged before the call is at or before that
   * index.
   */
  async readIndex(leader: MemberOptions, timeoutMs: number): Promise<number> {
    const response = await this.post(leader, '/leader/read-index', { to: leader.id }, timeoutMs);
    return (response as { readonly index: number }).index;
  }

  /** Makes the leader confirm its leadership by requesting a read index. The call is excluded from tracing. */
  async prompt(leader: MemberOptions, timeoutMs: number): Promise<void> {
    await this.post(leader, `/leader/read-index?group=${this.name}`, { to: leader.id }, timeoutMs);
  }

  async propose(
    leader: MemberOptions,
    commandJson: string,
    options: { readonly key: string | undefined; readonly needs: number | undefined; readonly timeoutMs: number },
  ): Promise<Outcome<unknown>> {
    const head = JSON.stringify({ group: this.name, to: leader.id, ...options });
    const body = Buffer.from(`${head.slice(0, -1)},"command":${commandJson}}`);
    return (await this.send(leader, 'POST', '/leader/proposals', options.timeoutMs, body)) as Outcome<unknown>;
  }

  /** Sends `fields` and the group's name as a JSON body. Extensions use it for their own routes. */
  post(member: MemberOptions, path: string, fields: object, timeoutMs: number): Promise<unknown> {
    return this.send(member, 'POST', path, timeoutMs, Buffer.from(JSON.stringify({ group: this.name, ...fields })));
  }

  private async send(
    member: MemberOptions,
    method: 'GET' | 'POST',
    path: string,
    timeoutMs: number,
    body?: Buffer,
  ): Promise<unknown> {
    const { status, json } = await this.call(member, method, path, body, timeoutMs);
    if (status === 200) return json;
    throw leaderErrorFrom(json) ?? new Error(`${member.url} responded with ${status} to ${method} ${path}`);
  }
}
