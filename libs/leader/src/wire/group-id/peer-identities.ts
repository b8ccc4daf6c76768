import type { GroupIdentity } from './group-identity.js';
import { originIn } from './group-origin.js';
import { type Introduction, encodeIntroduction, parseIntroduction } from './introduction.js';

/**
 * A process of another group that has the same id as a member of this group. It means that a wrong address has
 * connected two groups.
 */
export interface OtherGroup {
  readonly peer: string;
  /** The URL of the peer that belongs to another group, if it is known. */
  readonly url: string | undefined;
  /** The group id that the peer sent, or undefined if its group has none yet. */
  readonly theirs: string | undefined;
  /** The id of this member's group, or undefined if it has none yet. */
  readonly own: string | undefined;
  /** How to correct the mismatch, if the engine knows a likelier cause than a wrong address. */
  readonly advice?: string;
}

interface PeerIdentity {
  readonly header: unknown;
  readonly introduction: Introduction | undefined;
}

/** The maximum number of peers that are tracked. It exceeds the maximum number of members in a group. */
const peersMax = 64;
const reportAgainMs = 60_000;
/**
 * How long a group id mismatch must last before it is reported, if an id is not yet known to be committed. A member
 * that is about to learn its group's id briefly looks like a member of another group.
 */
const certainAfterMs = 10_000;

/**
 * Uses the `x-leader-group` header of each peer to check whether it belongs to this member's group, and reports peers
 * that do not.
 */
export class PeerIdentities {
  private readonly identities = new Map<string, PeerIdentity>();
  private readonly otherGroups = new Map<string, { readonly since: number; reportedAt: number }>();
  /** The committed group id that each member has reported while this member had only an uncommitted one. */
  private readonly claims = new Map<string, string>();

  /**
   * @param url - The URL of this member.
   * @param now - Returns monotonic time in ms.
   * @param report - Called for each other group that is detected, and again once a minute while the contact continues.
   * @param memberCount - The number of members with which the group was created, including this one.
   */
  constructor(
    readonly own: GroupIdentity,
    private readonly url: string,
    private readonly now: () => number,
    private readonly report: (found: OtherGroup) => void,
    private readonly memberCount = 1,
  ) {}

  /** The value of the `x-leader-group` header that this member sends. */
  get header(): string {
    const { id: groupId, isSettled } = this.own;
    return encodeIntroduction({ groupId, isSettled, url: this.url });
  }

  /** Whether the last message from `peer` had the group id header. */
  hasHeardFrom(peer: string): boolean {
    return this.identities.get(peer)?.introduction !== undefined;
  }

  /** The group id that `peer` has reported as committed, if any. */
  groupOf(peer: string): string | undefined {
    const introduction = this.identities.get(peer)?.introduction;
    return introduction?.isSettled === true ? introduction.groupId : undefined;
  }

  /**
   * Checks a request from `peer`. Returns the other group that it comes from, or undefined if it should be accepted.
   *
   * A caller without a committed group id has either missed the entry that assigns it, or belongs to another group with
   * no id yet. In the second case, its address differs from `knownUrl`. Wrongly rejecting a member of this group is
   * harmless, because a member that has missed a committed entry can neither lead nor win an election.
   */
  called(peer: string, header: unknown, knownUrl: string | undefined): OtherGroup | undefined {
    const theirs = this.introductionIn(peer, header);
    const { own } = this;
    if (theirs !== undefined && this.isOtherImport(peer, theirs, knownUrl))
      return this.reportOtherGroup(peer, theirs, knownUrl);
    if (theirs !== undefined && own.isSettled && theirs.groupId !== own.id) {
      const isElsewhere = knownUrl !== undefined && theirs.url !== undefined && theirs.url !== knownUrl;
      if (theirs.isSettled || isElsewhere) return this.reportOtherGroup(peer, theirs, knownUrl);
    }
    this.remember(peer, header, theirs);
    return undefined;
  }

  /**
   * Checks a response from `peer`, which was called at `url`. Returns the other group that it comes from, or undefined
   * if it should be accepted.
   *
   * @param isRejection - Whether the peer rejected the request.
   */
  responded(peer: string, header: unknown, url: string, isRejection: boolean): OtherGroup | undefined {
    const theirs = this.introductionIn(peer, header);
    const { own } = this;
    // An imported peer rejects this member until a majority has confirmed the group's id, which is no misconfiguration.
    const awaitsMajority = isRejection && theirs?.isSettled === false && originIn(theirs.groupId ?? '') !== undefined;
    if (theirs !== undefined && (this.isOtherImport(peer, theirs, url) || awaitsMajority))
      return this.reportOtherGroup(peer, { ...theirs, url }, url);
    if (theirs?.isSettled === true && theirs.groupId !== own.id && (own.isSettled || isRejection))
      return this.reportOtherGroup(peer, { ...theirs, url }, url);
    this.remember(peer, header, theirs);
    return undefined;
  }

  /**
   * Applies the two rules that protect a group that was created from an export, even before it has committed its id:
   *
   * 1. Members with different origins reject each other. One has imported another file, or is from the exported group.
   * 2. The same export may have been imported before, and a member of that earlier group may return. An imported member
   *    therefore accepts a committed id that is not in its log only after a majority of the members has reported it.
   */
  private isOtherImport(peer: string, theirs: Introduction, knownUrl: string | undefined): boolean {
    const { own, claims } = this;
    const { groupId } = theirs;
    if (groupId === undefined || own.id === undefined || groupId === own.id) return false;
    if (originIn(groupId) !== originIn(own.id)) return true;
    if (own.origin === undefined || own.isSettled || !theirs.isSettled) return false;
    // A caller without a known URL is not a member.
    if (knownUrl !== undefined) claims.set(peer, groupId);
    return [...claims.values()].filter((claim) => claim === groupId).length <= this.memberCount / 2;
  }

  private reportOtherGroup(peer: string, theirs: Introduction, knownUrl: string | undefined): OtherGroup {
    const found = { peer, url: theirs.url ?? knownUrl, theirs: theirs.groupId, own: this.own.id };
    const key = `${peer} ${found.theirs}`;
    const now = this.now();
    if (this.otherGroups.size >= peersMax && !this.otherGroups.has(key)) this.otherGroups.clear();
    const contact = this.otherGroups.getOrInsert(key, { since: now, reportedAt: -Infinity });
    const isCertain = (this.own.isSettled && theirs.isSettled) || now - contact.since >= certainAfterMs;
    if (isCertain && now - contact.reportedAt >= reportAgainMs) {
      contact.reportedAt = now;
      this.report(found);
    }
    return found;
  }

  private introductionIn(peer: string, header: unknown): Introduction | undefined {
    const known = this.identities.get(peer);
    return known !== undefined && known.header === header ? known.introduction : parseIntroduction(header);
  }

  private remember(peer: string, header: unknown, introduction: Introduction | undefined): void {
    const known = this.identities.get(peer);
    if (known === undefined ? this.identities.size < peersMax : known.header !== header)
      this.identities.set(peer, { header, introduction });
  }
}
