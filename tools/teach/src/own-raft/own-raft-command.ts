import { statSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { positiveNumber, seedNumber, wholeNumberFrom } from '@toystore/simulate/command-line/numbers';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import {
  deliverRecording,
  wantsRecording,
  withRecordingOptions,
  type RecordingOptions,
} from '@toystore/simulate/recording/recording-options';
import { writeReport } from '../grading/junit.js';
import { typedPath } from '../grading/typed-path.js';
import { mostSpecific, type Place } from './findings.js';
import { gradesOf, junitXml, scoreOf } from './grades.js';
import { ownRaftHelp } from './help.js';
import { notRunOf, notRunText, passedText, type Selection } from './not-run.js';
import { findingText, scenarioLine, stageLine } from './report-text.js';
import { runScenarios } from './run-scenarios.js';
import { explain, runStage, type StageVerdict } from './run-stage.js';
import { Sandbox } from './sandbox/sandbox.js';
import { scenarios } from './scenarios/all-scenarios.js';
import { defaultSchedules, generateStage, schedulesOf, stages, type Stage } from './stages.js';
import { commandLine } from './verdict-text.js';

interface Options extends RecordingOptions {
  readonly stage?: Stage | 'scenarios';
  readonly scenario?: string;
  readonly junit?: string;
  readonly schedules: number;
  readonly seed: number;
  readonly minutes: number;
  readonly hangSeconds: number;
  readonly memoryMb: number;
  readonly json?: true;
}

export function define(command: Command): void {
  withRecordingOptions(command)
    .argument('<file>', 'a TypeScript or JavaScript file that exports createNode (docs/teaching/grading.md)')
    .addOption(new Option('--stage <name>', 'run only this stage').choices(['scenarios', ...Object.keys(stages)]))
    .addOption(new Option('--scenario <name>', 'run only this scenario').conflicts('stage'))
    .option('--schedules <n>', 'how many schedules a stage runs', wholeNumberFrom(1, 1_000_000), defaultSchedules)
    .option('--seed <n>', 'seed of the first schedule', seedNumber, 1)
    .option('--minutes <n>', 'start no further schedule of a stage after this time', positiveNumber, 5)
    .option('--hang-seconds <n>', 'how long one call into your code may take', positiveNumber, 3)
    .option('--memory-mb <n>', 'memory of the process that runs all nodes', wholeNumberFrom(256, 65_536), 768)
    .option('--json', 'print the verdict as one line of JSON')
    .option('--junit <file>', 'also write the results as JUnit XML')
    .addHelpText('after', ownRaftHelp)
    .action(run);
}

async function run(typed: string, options: Options): Promise<void> {
  const file = typedPath(typed);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
    throw new UsageError(`There is no file ${file}. Nothing was run. To begin, copy tools/teach/src/own-raft/starter.`);
  }
  const chosen = choose(options);
  const sandbox = new Sandbox({ file, hangSeconds: options.hangSeconds, memoryMb: options.memoryMb });
  const directed = await runScenarios(sandbox, chosen.scenarios);
  if (!options.json) for (const verdict of directed) console.log(scenarioLine(verdict));
  const random = directed[0]?.promise === 'Loads' ? [] : await runStages(sandbox, chosen.stages, options);
  const finding = mostSpecific(directed, random);
  const shown: Place =
    finding ??
    (options.scenario
      ? { scenario: options.scenario }
      : { stage: chosen.stages.at(-1) ?? 'replication', seed: options.seed });
  const job =
    'scenario' in shown
      ? { scenario: shown.scenario }
      : { stage: shown.stage, plan: generateStage(shown.stage, shown.seed) };
  const isShown = wantsRecording(options) || (finding !== undefined && !options.json);
  const explained = isShown ? await explain(sandbox, job) : undefined;
  sandbox.close();

  const selection =
    'scenario' in shown
      ? ['--scenario', shown.scenario]
      : ['--stage', shown.stage, '--seed', shown.seed, '--schedules', 1];
  const again = commandLine(['own-raft', typed, ...selection]);
  const grades = gradesOf(directed, chosen.stages, random);
  const score = scoreOf(grades);
  const notRun = notRunOf(chosen, random);
  process.exitCode = finding === undefined ? 0 : 1;
  if (options.json)
    console.log(
      JSON.stringify({
        passed: finding === undefined,
        score,
        mostSpecific: finding,
        scenarios: directed,
        stages: random,
        notRun,
      }),
    );
  else {
    console.log(`\nScore: ${score.passed} of ${score.total}`);
    const missing = notRunText(notRun);
    if (missing !== undefined) console.log(missing);
    console.log(finding === undefined ? passedText(notRun) : findingText(finding, explained, again));
  }
  if (options.junit !== undefined) writeReport(options.junit, junitXml(grades, notRun));
  if (!wantsRecording(options)) return;
  if (explained?.recording === undefined) console.error('There is no recording: it was lost with the process.');
  else await deliverRecording({ ...explained.recording, command: again }, options);
}

function choose({ stage, scenario }: Options): Selection {
  if (stage === 'scenarios') return { scenarios, stages: [] };
  if (stage !== undefined) return { scenarios: [], stages: [stage] };
  if (scenario === undefined) return { scenarios, stages: Object.keys(stages) as Stage[] };
  const named = scenarios.filter(({ name }) => name === scenario);
  if (named.length > 0) return { scenarios: named, stages: [] };
  const names = scenarios.map(({ name }) => name).join(', ');
  throw new UsageError(
    `There is no scenario ${JSON.stringify(scenario)}. Nothing was run. The scenarios are: ${names}.`,
  );
}

async function runStages(sandbox: Sandbox, chosen: readonly Stage[], options: Options): Promise<StageVerdict[]> {
  const verdicts = [];
  for (const stage of chosen) {
    const schedules = schedulesOf(stage, options.schedules);
    const endAt = performance.now() + options.minutes * 60_000;
    const verdict = await runStage(sandbox, stage, { seed: options.seed, schedules, endAt });
    verdicts.push(verdict);
    if (!options.json) console.log(stageLine(verdict));
    if (verdict.failures[0]?.promise === 'Loads') break;
  }
  return verdicts;
}
