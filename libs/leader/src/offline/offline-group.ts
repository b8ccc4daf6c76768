import type { LogIndex, Term } from '@quorumkit/raft';
import { defaultLimits } from '../group/options/parse-group-options.js';
import { AppliedState } from '../group/replicated-log/applied-state.js';
import { encodeCommand } from '../group/replicated-log/command-envelope.js';
import type { StateMachine } from '../group/replicated-log/state-machine.js';
import { HeldParts } from '../group/snapshots/held-parts.js';
import { replicatedJobs } from '../jobs/replicated-jobs.js';
import { decodeExport, encodeExport } from '../engines/moving/exported-state.js';
import type { StoppedMember } from '../engines/moving/stopped-member.js';

/** The state of a group in memory only, as a group of one whose whole log is committed. It has the default limits. */
export class OfflineGroup<C> {
  private readonly state: AppliedState;
  private readonly held = new HeldParts();

  private constructor(
    private readonly group: string,
    private readonly term: number,
    stateMachine: StateMachine<C>,
  ) {
    this.state = new AppliedState(stateMachine, defaultLimits, replicatedJobs(), this.held);
  }

  /** Applies a member's snapshot and all of its entries to `stateMachine`, which must be new. */
  static ofMember<C>(
    { group, term, snapshot, parts, entries }: Pick<StoppedMember, 'group' | 'term' | 'snapshot' | 'parts' | 'entries'>,
    stateMachine: StateMachine<C>,
  ): OfflineGroup<C> {
    const offline = new OfflineGroup(group, term, stateMachine);
    offline.held.offer(parts);
    if (snapshot !== undefined) offline.state.restore(snapshot);
    for (const entry of entries) if (entry.index > offline.state.appliedIndex) offline.state.apply(entry);
    return offline;
  }

  /** Restores the result of `HostedGroup.exportState` in `stateMachine`. */
  static ofExport<C>(exported: Uint8Array, stateMachine: StateMachine<C>): OfflineGroup<C> {
    const { group, index, term, data } = decodeExport(exported);
    const snapshot = { index: index as LogIndex, term: term as Term, data };
    return OfflineGroup.ofMember({ group, term, snapshot, parts: new Map(), entries: [] }, stateMachine);
  }

  /**
   * Applies a command as the next entry, and returns its result. Log time does not advance.
   *
   * @param needs - See `ProposeOptions.needs`.
   */
  apply(command: C, needs = 0): unknown {
    const { state, term } = this;
    const stamp = { wallMs: Date.now(), term, leadingMs: 0 };
    const data = encodeCommand({ stamp, key: undefined, commandJson: JSON.stringify(command), needs });
    const index = (state.appliedIndex + 1) as LogIndex;
    const applied = state.apply({ kind: 'command', index, term: term as Term, data });
    if (applied.kind !== 'internal' && applied.outcome.kind === 'failed') throw new Error(applied.outcome.errorMessage);
    return applied.kind === 'command' && applied.outcome.kind === 'done' ? applied.outcome.result : undefined;
  }

  /**
   * Returns the state in the format of `HostedGroup.exportState`.
   *
   * @param termMin - A term that the group is known to have reached, possibly after this member stopped.
   */
  export(termMin = 0): Uint8Array {
    const { group, state } = this;
    const term = Math.max(this.term, termMin);
    return encodeExport({ group, index: state.appliedIndex, term, data: state.snapshot() });
  }
}
