import type { Entry, RaftStatus, Snapshot, TraceEvent } from '@quorumkit/raft';
import type { AcceptedProposal, ReadAnswer, RejectedProposal } from '@quorumkit/raft/internal';
import type {
  AppendOptions,
  Mark,
  Presence,
  PresencePoll,
  Slot,
  SlotId,
  StoredSnapshot,
} from '../../log-store/shared-log.js';

/** See `SharedLog.appendWith`. */
export type AppendOutcome = 'appended' | 'refused' | 'gone' | 'unknown';

/** The inputs of a member that are specific to a shared log. Most are the results of calls to the log. */
export type LogInput =
  /** `lastSlot` is the last log position that existed when this member opened the log. */
  | { readonly kind: 'opened'; readonly snapshot: StoredSnapshot | undefined; readonly lastSlot?: number }
  /** `presence` tells whether the leader's database session is open, if the read checked and found nothing new. */
  | { readonly kind: 'slotsRead'; readonly slots: readonly Slot[]; readonly presence?: Exclude<PresencePoll, 'slots'> }
  | { readonly kind: 'readFailed' }
  | { readonly kind: 'snapshotLoaded'; readonly snapshot: StoredSnapshot | undefined }
  | { readonly kind: 'appendCompleted'; readonly id: SlotId; readonly outcome: AppendOutcome }
  | { readonly kind: 'snapshotSaved'; readonly mark: Mark; readonly bytes: number }
  /** The snapshot upload failed. The next one is likely to take as long, so it is delayed in proportion to `bytes`. */
  | { readonly kind: 'snapshotNotSaved'; readonly bytes: number }
  /**
   * The database has a snapshot from another member. This member no longer needs the entries up to and including
   * `through`.
   */
  | { readonly kind: 'snapshotFound'; readonly mark: Mark; readonly through: number }
  /** The database session that shows that this member is alive has been opened, or has ended (undefined). */
  | { readonly kind: 'presenceChanged'; readonly presence: Presence | undefined }
  /** A hint that another member may have appended to the log. */
  | { readonly kind: 'woken' }
  /** Whether this member is currently unsuitable as leader. If so, it does not claim leadership. */
  | { readonly kind: 'setUnfit'; readonly isUnfit: boolean }
  /** Whether this member currently cannot serve as leader. If so, it lets other members claim leadership first. */
  | { readonly kind: 'reluctant'; readonly isReluctant: boolean };

/**
 * A call that the driver must make to the log. Each call results in one `LogInput`, and results may arrive in any
 * order.
 */
export type LogCall =
  | {
      readonly kind: 'append';
      readonly slot: number;
      readonly after: SlotId;
      readonly id: SlotId;
      readonly record: Uint8Array;
      readonly options?: AppendOptions;
    }
  /** Reads the log. If nothing is new, it also checks that the leader's database session (`presence`) is open. */
  | { readonly kind: 'read'; readonly from: number; readonly presence?: Presence }
  | { readonly kind: 'loadSnapshot' }
  | { readonly kind: 'saveSnapshot'; readonly mark: Mark; readonly state: Uint8Array };

/** The effects of one input. The driver must process them in the order of these fields. */
export interface MemberEffects {
  readonly calls: LogCall[];
  readonly accepted: AcceptedProposal[];
  readonly rejected: RejectedProposal[];
  restore: Snapshot | undefined;
  readonly committed: Entry[];
  readonly reads: ReadAnswer[];
  readonly trace: TraceEvent[];
  status: RaftStatus | undefined;
  /** Whether the log has grown long enough that a snapshot should be taken to trim it. */
  crowded: boolean;
  /** The error message if PostgreSQL or etcd has violated a guarantee of the log. This member must then stop. */
  broken: string | undefined;
}

export function noEffects(): MemberEffects {
  return {
    calls: [],
    accepted: [],
    rejected: [],
    restore: undefined,
    committed: [],
    reads: [],
    trace: [],
    status: undefined,
    crowded: false,
    broken: undefined,
  };
}
