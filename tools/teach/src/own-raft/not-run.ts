import type { StageVerdict } from './run-stage.js';
import { scenarios } from './scenarios/all-scenarios.js';
import { defaultSchedules, schedulesOf, stages, type Stage } from './stages.js';

/** What the command line left out, compared with a run without options. */
export interface NotRun {
  readonly scenarios: readonly string[];
  readonly stages: readonly Stage[];
  /** How many schedules are missing from each stage that passed with fewer than the default. */
  readonly schedules: Readonly<Partial<Record<Stage, number>>>;
}

export interface Selection {
  readonly scenarios: typeof scenarios;
  readonly stages: readonly Stage[];
}

export function notRunOf(chosen: Selection, verdicts: readonly StageVerdict[]): NotRun {
  const missing = verdicts
    .filter(({ failures }) => failures.length === 0)
    .map(({ stage, schedules }) => [stage, schedulesOf(stage, defaultSchedules) - schedules] as const);
  return {
    scenarios: scenarios.filter((scenario) => !chosen.scenarios.includes(scenario)).map(({ name }) => name),
    stages: (Object.keys(stages) as Stage[]).filter((stage) => !chosen.stages.includes(stage)),
    schedules: Object.fromEntries(missing.filter(([, count]) => count > 0)),
  };
}

/** Returns `undefined` after a full run. */
export function notRunText(notRun: NotRun): string | undefined {
  const parts = [
    ...(notRun.scenarios.length > 0 ? [`${notRun.scenarios.length} of the ${scenarios.length} scenarios`] : []),
    ...notRun.stages.map((stage) => `stage ${stage}`),
    ...Object.entries(notRun.schedules).map(
      ([stage, count]) =>
        `${count} of the ${schedulesOf(stage as Stage, defaultSchedules)} schedules of stage ${stage}`,
    ),
  ];
  return parts.length === 0 ? undefined : `Not run: ${parts.join(', ')}.`;
}

/** The conclusion of a run without a failure. */
export function passedText(notRun: NotRun): string {
  return notRunText(notRun) === undefined
    ? 'Your Raft upheld every guarantee.'
    : 'Your Raft passed the tests that ran, but it may still be unsafe. For all tests, omit --stage, --scenario, --schedules and --minutes.';
}
