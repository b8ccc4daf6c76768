import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { describeFault } from '@quorumkit/raft/testing';
import { Option, type Command } from 'commander';
import { positiveNumber, seedNumber, wholeNumberFrom } from '../command-line/numbers.js';
import { UsageError } from '../command-line/usage-error.js';
import { timeOf, wordsOf } from '../recording/event-lines.js';
import {
  deliverRecording,
  wantsRecording,
  withRecordingOptions,
  type RecordingOptions,
} from '../recording/recording-options.js';
import { ownRaftPromises } from './promises.js';
import { explain, runStage, type StageVerdict } from './run-stage.js';
import type { JobResult } from './sandbox/run-job.js';
import { Sandbox } from './sandbox/sandbox.js';
import { stages, type Stage } from './stages.js';
import { breachText, commandLine, section } from './verdict-text.js';

interface Options extends RecordingOptions {
  readonly stage?: Stage;
  readonly schedules: number;
  readonly seed: number;
  readonly minutes: number;
  readonly hangSeconds: number;
  readonly memoryMb: number;
  readonly json?: true;
}

const stepsShown = 12;
/** Without faults, schedules differ in little but the size of the group. */
const calmSchedulesMax = 20;

export function define(command: Command): void {
  withRecordingOptions(command)
    .argument('<file>', 'a TypeScript or JavaScript file that exports createNode (docs/your-own-raft.md)')
    .addOption(new Option('--stage <name>', 'run only this stage').choices(Object.keys(stages)))
    .option('--schedules <n>', 'how many schedules a stage runs', wholeNumberFrom(1, 1_000_000), 200)
    .option('--seed <n>', 'seed of the first schedule', seedNumber, 1)
    .option('--minutes <n>', 'begin no further schedule of a stage after this time', positiveNumber, 5)
    .option('--hang-seconds <n>', 'how long one call into your code may take', positiveNumber, 3)
    .option('--memory-mb <n>', 'memory of the process that runs all nodes', wholeNumberFrom(256, 65_536), 768)
    .option('--json', 'print the verdict as one line of JSON')
    .action(run);
}

async function run(typed: string, options: Options): Promise<void> {
  // npm runs scripts in the root of the repository, wherever they were typed.
  const file = resolve(process.env['INIT_CWD'] ?? '', typed);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
    throw new UsageError(
      `There is no file ${file}. Nothing was run. To begin, copy tools/simulate/src/own-raft/starter.`,
    );
  }
  const sandbox = new Sandbox({ file, hangSeconds: options.hangSeconds, memoryMb: options.memoryMb });
  const verdicts = await runStages(sandbox, options);
  const failed = verdicts.find(({ failures }) => failures.length > 0);
  const failure = failed?.failures[0];
  const stage = failed?.stage ?? options.stage ?? 'replication';
  const seed = failure?.seed ?? options.seed;
  const isShown = wantsRecording(options) || (failure !== undefined && !options.json);
  const explained = isShown ? await explain(sandbox, stage, seed) : undefined;
  sandbox.close();

  const again = commandLine(['own-raft', typed, '--stage', stage, '--seed', seed, '--schedules', 1]);
  process.exitCode = failure === undefined ? 0 : 1;
  if (options.json) console.log(JSON.stringify({ passed: failure === undefined, stages: verdicts }));
  else if (failure === undefined) console.log('\nYour Raft kept every promise.');
  else {
    const same = explained?.breach?.promise === failure.promise ? explained : undefined;
    console.log(breachText('Your Raft', { ...failure, ...same?.breach }, ownRaftPromises));
    if (same !== undefined && failure.promise !== 'Loads') console.log(`${story(same)}\nWatch it: ${again} --watch`);
  }
  if (!wantsRecording(options)) return;
  if (explained?.recording === undefined) console.error('There is no recording: it was lost with the process.');
  else await deliverRecording({ ...explained.recording, command: again }, options);
}

async function runStages(sandbox: Sandbox, options: Options): Promise<StageVerdict[]> {
  const verdicts = [];
  for (const stage of options.stage === undefined ? (Object.keys(stages) as Stage[]) : [options.stage]) {
    const schedules = stage === 'calm' ? Math.min(options.schedules, calmSchedulesMax) : options.schedules;
    const endAt = performance.now() + options.minutes * 60_000;
    const verdict = await runStage(sandbox, stage, { seed: options.seed, schedules, endAt });
    verdicts.push(verdict);
    if (!options.json) console.log(stageLine(verdict));
    if (verdict.failures[0]?.promise === 'Loads') break;
  }
  return verdicts;
}

function stageLine({ stage, schedules, failures, cutShort }: StageVerdict): string {
  const promises = [...new Set(failures.map(({ promise }) => promise))].join(', ');
  const all = schedules === 1 ? '1 schedule' : `${schedules} schedules`;
  const result =
    failures.length === 0 ? `passed  ${all}: ${stages[stage]}` : `FAILED  ${failures.length} of ${all}: ${promises}`;
  return `${stage.padEnd(13)}${result}${cutShort === undefined ? '' : ` (stopped: ${cutShort})`}`;
}

function story({ plan, recording, printed }: JobResult): string {
  const steps = (recording?.events ?? []).filter(({ kind }) => !['broken', 'end', 'note'].includes(kind));
  return [
    section(
      `Faults that it takes, in a group of ${plan.group.priorities.length}`,
      plan.faults.length === 0 ? ['none'] : plan.faults.map(describeFault),
    ),
    section(
      'The last steps',
      steps.slice(-stepsShown).map((event) => `${timeOf(event)}  ${wordsOf(event)}`),
    ),
    section('The last output', printed),
  ].join('');
}
