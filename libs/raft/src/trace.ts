import type { Member, MembershipChange } from './configuration.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';

/**
 * An event that occurred during a step, as plain data for logs, metrics and tests. A correct driver can ignore all
 * trace events.
 */
export type TraceEvent =
  | {
      readonly kind: 'becameFollower';
      readonly term: Term;
      readonly leader: ReplicaId | undefined;
      readonly why: string;
    }
  | { readonly kind: 'preVoteStarted'; readonly term: Term; readonly why: string }
  | { readonly kind: 'electionStarted'; readonly term: Term; readonly why: string }
  | { readonly kind: 'voteGranted'; readonly term: Term; readonly candidate: ReplicaId }
  | { readonly kind: 'voteRefused'; readonly term: Term; readonly candidate: ReplicaId; readonly why: string }
  | { readonly kind: 'becameLeader'; readonly term: Term; readonly votes: readonly ReplicaId[] }
  | { readonly kind: 'committedInTerm'; readonly term: Term; readonly index: LogIndex }
  | { readonly kind: 'logTruncated'; readonly from: LogIndex; readonly term: Term }
  | { readonly kind: 'leaderForgotten'; readonly term: Term; readonly leader: ReplicaId | undefined }
  | { readonly kind: 'nominationRefused'; readonly term: Term; readonly why: string }
  | { readonly kind: 'transferStarted'; readonly term: Term; readonly target: ReplicaId }
  | { readonly kind: 'transferAborted'; readonly term: Term; readonly target: ReplicaId; readonly why: string }
  /**
   * A follower has lost entries that it had acknowledged, because its disk was replaced or rolled back. The leader
   * replicates them again.
   */
  | {
      readonly kind: 'followerRegressed';
      readonly peer: ReplicaId;
      readonly matchIndex: LogIndex;
      readonly conflictIndex: LogIndex;
    }
  /**
   * The current configuration changed, because a membership entry was appended or truncated, or a snapshot was
   * installed.
   */
  | { readonly kind: 'configurationChanged'; readonly index: LogIndex; readonly members: readonly Member[] }
  | {
      readonly kind: 'membershipRefused';
      readonly term: Term;
      readonly change: MembershipChange;
      readonly why: string;
    }
  /**
   * A member responded with a different `storeId` than the configuration lists, so it has lost its log. It does not
   * count towards a quorum until it has rejoined.
   */
  | { readonly kind: 'memberLostStore'; readonly peer: ReplicaId; readonly storeId: number }
  | { readonly kind: 'snapshotSent'; readonly peer: ReplicaId; readonly index: LogIndex }
  | { readonly kind: 'snapshotInstalled'; readonly index: LogIndex; readonly term: Term }
  | { readonly kind: 'logCompacted'; readonly index: LogIndex }
  | { readonly kind: 'messageDropped'; readonly from: ReplicaId; readonly messageKind: string; readonly why: string };
