import type { ScenarioVerdict } from './run-scenarios.js';
import type { StageVerdict } from './run-stage.js';
import type { Stage } from './stages.js';

export type Place = { readonly scenario: string } | { readonly stage: Stage; readonly seed: number };

/** A guarantee that the student's Raft violated, with the scenario or the random seed that exposed the violation. */
export type Finding = { readonly promise: string; readonly detail: string; readonly atMs?: number | undefined } & (
  { readonly scenario: string; readonly rule: string } | { readonly stage: Stage; readonly seed: number }
);

/**
 * The guarantees whose violation does not point to one rule of figure 2 of the Raft paper, from the most specific to
 * the least.
 */
const consequences: readonly (readonly string[])[] = [
  ['Election Safety', 'Leader Completeness', 'Stable Leader'],
  ['State Machine Safety', 'Committed Once', 'Acknowledged Once', 'Linearizability'],
  ['Scenario Setup'],
  ['Progress With a Majority'],
  ['Liveness'],
];

export function isConsequence(promise: string): boolean {
  return consequences.some((level) => level.includes(promise));
}

/**
 * Returns the failure that points most directly to the student's mistake. If two are equally specific, one from a
 * scripted scenario takes precedence over one from a randomized simulation.
 */
export function mostSpecific(
  scenarios: readonly ScenarioVerdict[],
  stages: readonly StageVerdict[],
): Finding | undefined {
  const findings: Finding[] = [
    ...scenarios.flatMap(({ name, rule, promise, detail = '' }) =>
      promise === undefined ? [] : [{ scenario: name, rule, promise, detail }],
    ),
    ...stages.flatMap(({ stage, failures }) => failures.map((failure) => ({ stage, ...failure }))),
  ];
  return findings.sort((one, other) => rankOf(one) - rankOf(other))[0];
}

function rankOf(finding: Finding): number {
  const level = consequences.findIndex((guarantees) => guarantees.includes(finding.promise));
  // A scripted scenario tests one Raft rule, so its failure is the most specific, unless it concerns setup or liveness.
  return 'scenario' in finding && level < 2 ? -1 : level;
}
