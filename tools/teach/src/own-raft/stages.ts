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
/** The cap on simulation runs for the exercise stage without faults, whose runs differ in little but group size. */
const calmSchedulesMax = 20;

/** Returns how many random simulations an exercise stage runs, given the number requested with `--schedules`. */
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

/** The time allowed for recovery after the faults. It suffices even if `nextIndex` drops by one per round trip. */
const recoveryMs = 120_000;

/** Generates the Raft simulation's fault schedule for this seed, without the faults that the exercise stage omits. */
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
