import type { RaftOptions } from '@quorumkit/raft';

/**
 * Tuning options of embedded Raft, with the defaults and ranges of `RaftOptions`. The heartbeat interval and the
 * election timeout are options of the group instead.
 */
export type RaftTuning = Partial<
  Omit<
    RaftOptions,
    | 'id'
    | 'voters'
    | 'heartbeatIntervalMs'
    | 'electionTimeoutMinMs'
    | 'electionTimeoutMaxMs'
    | 'priorityWaitMs'
    | 'slowFsyncMs'
    | 'driverHandsOver'
  >
>;

/** Selects embedded Raft as a group's engine. The engines form a closed union that is discriminated by `kind`. */
export interface RaftEngine {
  readonly kind: 'raft';
  readonly tuning: RaftTuning;
}

/**
 * Selects embedded Raft, the default engine. Each member stores the log on its own disk and replicates it over HTTP, so
 * no server has to be installed. Call this function only if you want to tune the engine.
 *
 * @param tuning - Options of `@quorumkit/raft`, such as `maxBatchEntries` or `storageStallMs`.
 * @example
 * ```ts
 * LeaderModule.forRoot({ engine: raft({ priorityTakeoverStableMs: 30_000 }) });
 * ```
 */
export function raft(tuning: RaftTuning = {}): RaftEngine {
  return { kind: 'raft', tuning };
}
