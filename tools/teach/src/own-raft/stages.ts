import { drawPlan, type SchedulePlan } from '@quorumkit/raft/testing';
import { calmNetwork, type FaultKind, type TimedFault } from '@quorumkit/raft/internal/testing';

/** The stages, in the order in which a student implements Raft. */
export const stages = {
  calm: 'one leader stays while nothing goes wrong',
  elections: 'faults, no commands',
  replication: 'faults and commands',
} as const;

export type Stage = keyof typeof stages;

export const defaultSchedules = 200;
/** The stage without faults runs few schedules, because they differ in little but the size of the group. */
const calmSchedulesMax = 20;

/** How many schedules the stage runs for a value of `--schedules`. */
export function schedulesOf(stage: Stage, requested: number): number {
  return stage === 'calm' ? Math.min(requested, calmSchedulesMax) : requested;
}

/** Faults that need features beyond figure 2 of the Raft paper, such as membership changes and leadership transfers. */
const beyondFigure2: readonly FaultKind[] = [
  'loseStore',
  'flipBit',
  'changeMembership',
  'transfer',
  'stepDown',
  'wrongGone',
  'forgetLeader',
];

/** Long enough for a leader that decrements `nextIndex` once per round trip, as in the paper. */
const recoveryMs = 120_000;

/** Generates the `raft` campaign's schedule for this seed, without the faults that the stage excludes. */
export function generateStage(stage: Stage, seed: number): SchedulePlan {
  const generated = drawPlan(seed, { recoveryMs });
  const timeoutMs = generated.group.raft.electionTimeoutMaxMs ?? 1000;
  const faults = generated.faults.flatMap(({ atMs, fault }): TimedFault[] => {
    // A student's Raft cannot be asked to start an election (`nominate`). A clock jump past the election timeout
    // replaces that request, because it makes any Raft node a candidate.
    if (fault.kind === 'nominate')
      return [{ atMs, fault: { kind: 'jumpClock', victim: fault.victim, byMs: timeoutMs } }];
    return beyondFigure2.includes(fault.kind) ? [] : [{ atMs, fault }];
  });
  const group = { ...generated.group, spares: 0, snapshotEvery: 0, noticesGoneProcesses: false };
  const plan = { ...generated, group, faults };
  if (stage === 'replication') return plan;
  const idle = { ...plan, clients: { ...plan.clients, count: 0 } };
  if (stage === 'elections') return idle;
  return { ...idle, group: { ...group, network: calmNetwork }, faults: [], faultsMs: 8 * timeoutMs };
}
