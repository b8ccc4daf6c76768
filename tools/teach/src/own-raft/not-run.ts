import type { StageVerdict } from './run-stage.js';
import { scenarios } from './scenarios/all-scenarios.js';
import { defaultSchedules, schedulesOf, stages, type Stage } from './stages.js';

/** The tests of a student's Raft implementation that were skipped because of command-line options. */
export interface NotRun {
  readonly scenarios: readonly string[];
  readonly stages: readonly Stage[];
  /** For each test stage that passed, how many fewer random fault schedules it ran than the default. */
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

/** Lists the skipped tests in one sentence, or returns `undefined` if none was skipped. */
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

/** Returns the summary that is printed when the student's code has passed every test that was run. */
export function passedText(notRun: NotRun): string {
  return notRunText(notRun) === undefined
    ? 'Your Raft upheld every guarantee.'
    : 'Your Raft passed the tests that ran, but it may still be unsafe. For all tests, omit --stage, --scenario, --schedules and --minutes.';
}
