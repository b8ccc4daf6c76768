import { describeFault } from '@quorumkit/raft/internal/testing';
import type { RecordedEvent } from '@toystore/demo/recording';
import { timeOf, formatEvent } from '../player/event-lines.js';
import type { Finding } from './findings.js';
import { ownRaftGuarantees, type OwnRaftGuarantee } from './guarantees.js';
import type { ScenarioVerdict } from './run-scenarios.js';
import type { StageVerdict } from './run-stage.js';
import type { JobResult } from './sandbox/run-job.js';
import { scenarios } from './scenarios/all-scenarios.js';
import { startNote } from './scenarios/group.js';
import { stages } from './stages.js';
import { breachText, section } from './verdict-text.js';

const stepsShown = 12;
const scenarioStepsShown = 60;
const scenarioHeading =
  'The last steps ("not received": the scenario did not deliver it; earlier undelivered requests are left out)';

export function scenarioLine({ name, result, promise }: ScenarioVerdict): string {
  return `${name.padEnd(34)}${result === 'failed' ? `FAILED  ${promise}` : result}`;
}

export function findingText(finding: Finding, explained: JobResult | undefined, again: string): string {
  const same = explained?.breach?.promise === finding.promise ? explained : undefined;
  const { promise, detail, atMs } = { ...finding, ...same?.breach };
  const steps = same === undefined || promise === 'Loads' ? '' : `\n${description(same)}\nWatch it: ${again} --watch`;
  if ('stage' in finding)
    return (
      breachText(
        'Your Raft',
        { seed: finding.seed, promise, detail, ...(atMs !== undefined && { atMs }) },
        ownRaftGuarantees,
      ) + steps
    );
  // Each scenario tests one Raft rule, but the student's code may have broken a different rule while running it.
  const isOwn = scenarios.some((each) => each.name === finding.scenario && each.promise === promise);
  const rule = isOwn ? finding.rule : ownRaftGuarantees[promise as OwnRaftGuarantee];
  return `${section(`Your Raft broke "${promise}" (scenario ${finding.scenario})`, detail.split('\n'))}The rule: ${rule}${steps}`;
}

export function stageLine({ stage, schedules, failures, cutShort }: StageVerdict): string {
  const guarantees = [...new Set(failures.map(({ promise }) => promise))].join(', ');
  const all = schedules === 1 ? '1 schedule' : `${schedules} schedules`;
  const result =
    failures.length === 0 ? `passed  ${all}: ${stages[stage]}` : `FAILED  ${failures.length} of ${all}: ${guarantees}`;
  return `${stage.padEnd(34)}${result}${cutShort === undefined ? '' : ` (stopped: ${cutShort})`}`;
}

function description({ plan, recording, printed }: JobResult): string {
  const events = (recording?.events ?? []).filter(({ kind }) => kind !== 'broken' && kind !== 'end');
  const lines = (steps: readonly RecordedEvent[]): string[] =>
    steps.map((event) => `${timeOf(event)}  ${formatEvent(event)}`);
  const output = section('The last output', printed);
  if (plan === undefined) return section(scenarioHeading, lines(scenarioSteps(events))) + output;
  const faults = plan.faults.length === 0 ? ['none'] : plan.faults.map(describeFault);
  return [
    section(`Faults that cause the failure, in a group of ${plan.group.priorities.length}`, faults),
    section('The last steps', lines(events.filter(({ kind }) => kind !== 'note').slice(-stepsShown))),
    output,
  ].join('');
}

/** A scenario may start its nodes several times, and only the last start matters. */
function scenarioSteps(events: readonly RecordedEvent[]): readonly RecordedEvent[] {
  const start = events.map((event) => event.kind === 'note' && event.text.startsWith(startNote)).lastIndexOf(true);
  const steps = events.slice(Math.max(0, start));
  const isUndelivered = (event: RecordedEvent): boolean =>
    event.kind === 'message' && event.heardMs === null && !event.isAnswer;
  return steps
    .filter((event, offset) => !isUndelivered(event) || offset >= steps.length - stepsShown)
    .slice(-scenarioStepsShown);
}
