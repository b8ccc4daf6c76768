import { HttpMemberCalls } from '../../wire/calls/member-calls.js';
import type { MemberReply } from '../../wire/calls/member-status.js';
import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import { MemberInUseError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions, GroupMember } from '../../primitives/member.js';
import type { CallerAuth } from '../../wire/signing/signature.js';
import type { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import type { PeerHistory } from '../../group/runtime/first-start.js';
import type { MemberRejections } from '../../wire/transport/member-rejections.js';

const statusTimeouts = { minMs: 1000, maxMs: 4000 };
/** Large enough for a snapshot part of 64 MiB, encoded as Base64 in JSON. */
const partResponseBytesMax = 90 * 1024 * 1024;
const partTimeoutMs = 30_000;
/** The timeout of the startup check for another process at this member's address. Startup may wait this long. */
const ownAddressTimeoutMs = 500;

/**
 * Queries the status and fitness of other members with `GET /leader/status` and `GET /leader/fitness`. The requests are
 * signed like all other calls.
 */
export class MemberQueries {
  private readonly calls: HttpMemberCalls;
  private readonly partCalls: HttpMemberCalls;
  private readonly timeouts = new Map<string, AdaptiveTimeout>();

  constructor(
    private readonly group: string,
    auth: CallerAuth,
    private readonly peerIdentities: () => PeerIdentities | undefined,
    rejections: MemberRejections,
  ) {
    const introduction = (): string | undefined => this.peerIdentities()?.header;
    this.calls = new HttpMemberCalls(group, auth, introduction, rejections);
    this.partCalls = new HttpMemberCalls(group, auth, introduction, undefined, undefined, {
      responseBytesMax: partResponseBytesMax,
    });
  }

  /** Queries whether a member has a log, and its current term. Rejects if there is no usable response. */
  async queryHistory(member: GroupMember): Promise<PeerHistory> {
    const reply = await this.statusOf(member);
    if (reply.kind !== 'status') throw new Error(reply.why);
    const { history, term, bootId, beganWith } = reply.status;
    const own = this.peerIdentities()?.own;
    const groupId = reply.status.groupId ?? own?.id;
    if (own?.isSettled === true && groupId !== own.id)
      throw new Error(`${member.url} belongs to group ${groupId}, but this member belongs to ${own.id}`);
    return { history, term, bootId, beganWith };
  }

  /**
   * Throws if another process already runs as this member. This process is not listening yet, so any response from its
   * address comes from another process.
   *
   * The check is best effort. It misses a process that is paused or starts at the same moment. In that case, the other
   * members receive messages from both processes and log an error.
   */
  async rejectSecondProcess(self: MemberOptions, bootId: string): Promise<void> {
    const reply = await this.calls.status(self, ownAddressTimeoutMs);
    const boot = reply.kind === 'status' ? reply.status.bootId : undefined;
    if (boot !== undefined && boot !== bootId) throw new MemberInUseError(this.group, self.id, self.url, boot);
  }

  /**
   * Returns the member's `StateMachine.commands` (the version of the commands that it can apply), or 0 if it reports
   * none. Returns undefined if the member is not running or does not respond.
   */
  async commandsOf(member: MemberOptions): Promise<number | undefined> {
    const reply = await this.statusOf(member);
    if (reply.kind !== 'status') return undefined;
    const { role, commands = 0 } = reply.status;
    return role === 'stopped' && commands === 0 ? undefined : commands;
  }

  /** Queries whether a member reports that it is fit to be the leader. Rejects if there is no usable response. */
  async isFit(member: GroupMember, timeoutMs: number, needs: { readonly jobs: boolean }): Promise<boolean> {
    return this.calls.isFit(member, timeoutMs, needs);
  }

  /**
   * Fetches a part of the snapshot that the member is sending. Rejects if the member does not have the part or does not
   * respond.
   */
  snapshotPart(member: GroupMember, name: string): Promise<Uint8Array> {
    return this.partCalls.snapshotPart(member, name, partTimeoutMs);
  }

  async close(): Promise<void> {
    await Promise.all([this.calls.close(), this.partCalls.close()]);
  }

  private async statusOf(member: MemberOptions): Promise<MemberReply> {
    const timeout = this.timeouts.getOrInsertComputed(member.id, () => new AdaptiveTimeout(statusTimeouts));
    const sentAt = performance.now();
    const reply = await this.calls.status(member, timeout.ms);
    if (reply.kind === 'silent') timeout.expired(performance.now() - sentAt);
    else timeout.responded(performance.now() - sentAt);
    return reply;
  }
}
