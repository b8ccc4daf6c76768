import { junitReport } from '../grading/junit.js';
import { notRunText, type NotRun } from './not-run.js';
import type { ScenarioVerdict } from './run-scenarios.js';
import type { StageVerdict } from './run-stage.js';
import type { Stage } from './stages.js';

/** The result of a scripted scenario, or of a stage (a set of random schedules). Each is worth one point. */
export interface Grade {
  readonly suite: 'scenarios' | 'stages';
  readonly name: string;
  readonly failure: { readonly promise: string; readonly text: string } | undefined;
}

/**
 * Grades the scripted scenarios and the stages (sets of random fault schedules). A stage that was chosen but not run
 * counts as failed, so that the maximum score is the same for every student's program.
 */
export function gradesOf(
  scenarios: readonly ScenarioVerdict[],
  chosen: readonly Stage[],
  stages: readonly StageVerdict[],
): Grade[] {
  const ofStage = (name: Stage): Grade['failure'] => {
    const failures = stages.find(({ stage }) => stage === name)?.failures;
    if (failures === undefined)
      return { promise: 'Loads', text: 'The stage was not run, because the program does not load.' };
    const text = failures.map(({ seed, promise, detail }) => `Seed ${seed}, ${promise}: ${detail}`).join('\n');
    return failures[0] && { promise: failures[0].promise, text };
  };
  return [
    ...scenarios.map(({ name, rule, promise, detail }): Grade => ({
      suite: 'scenarios',
      name,
      failure: promise === undefined ? undefined : { promise, text: `${detail}\nThe rule: ${rule}` },
    })),
    ...chosen.map((name): Grade => ({ suite: 'stages', name, failure: ofStage(name) })),
  ];
}

export function scoreOf(grades: readonly Grade[]): { readonly passed: number; readonly total: number } {
  return { passed: grades.filter(({ failure }) => failure === undefined).length, total: grades.length };
}

export function junitXml(grades: readonly Grade[], notRun: NotRun): string {
  const skipped = (['scenarios', 'stages'] as const).flatMap((suite) =>
    notRun[suite].map((name) => ({ suite, name, skipped: 'Not selected' })),
  );
  return junitReport('own-raft', [...grades, ...skipped], notRunText(notRun));
}
