import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Command } from 'commander';
import { recordSchedule } from '../recording/record-schedule.js';
import { deliverRecording, wantsRecording, withRecordingOptions } from '../recording/recording-options.js';
import { simulationCalled } from '../campaigns.js';
import { seedOrFile } from '../command-line/choices.js';
import { positiveNumber, seedNumber, wholeNumber } from '../command-line/numbers.js';
import { mutantCalled } from '../mutants/choose.js';
import type { Mutant } from '../mutants/mutant.js';
import { plant, plantedMutant } from '../mutants/plant.js';
import type { Campaign, Simulation, Verdict } from './campaign.js';
import { writeReplayFile } from './replay-file.js';
import { replay, type ReplayOptions, runAndDescribe } from './replay.js';
import { runCampaign } from './run-campaign.js';
import { verdictTable } from './verdict-table.js';

interface SchedulesOptions extends ReplayOptions {
  readonly campaign: string;
  readonly schedules: number;
  readonly seed: number;
  readonly workers: number;
  readonly minutes: number;
  readonly repeatEvery: number;
  readonly failures: string;
  readonly json?: true;
  readonly replay?: string;
  readonly without?: Mutant;
}

const progressEveryMs = 10_000;
const failuresExplained = 3;

export async function defineSchedules(command: Command, { name, mutants }: Campaign): Promise<void> {
  const simulation = await simulationCalled(name);
  const { variants = {}, workers = 1 } = simulation;
  command
    .option('--schedules <n>', 'how many schedules to run, each with its own seed', wholeNumber, 1000)
    .option('--seed <n>', 'seed of the first schedule; the others use consecutive seeds', seedNumber, 1)
    .option('--workers <n>', 'how many threads to use', wholeNumber, workers)
    .option('--minutes <n>', 'stop after this time', positiveNumber, Infinity)
    .option('--repeat-every <n>', 'run every n-th schedule twice and compare the traces', wholeNumber, 100)
    .option('--failures <folder>', 'folder for shrunk failures', 'data/var/simulate')
    .option('--json', 'print the totals as one line of JSON')
    .option('--replay <what>', 'run one schedule and print its messages: a seed or a failure file', seedOrFile)
    .option('--lines <n>', 'how many of the last message lines a replay prints', wholeNumber, 200)
    .option('--shrink', 'shrink the schedule of a replay first')
    .option('--without <bug>', 'run with this planted bug; exit code 0 only if a guarantee is violated', (bug) =>
      mutantCalled(mutants, bug),
    );
  for (const [flag, help] of Object.entries(variants)) command.option(`--${flag}`, help);
  withRecordingOptions(command);

  command.action(async (given: SchedulesOptions) => {
    const { without } = given;
    if (without !== undefined && plantedMutant() === undefined) return runAgainWith(without);
    const variant = Object.keys(variants).find((flag) => command.getOptionValue(flag) === true) ?? without?.where;
    const options = { ...given, campaign: name, variant };
    const run = given.replay === undefined ? runSchedules(simulation, options) : replay(given.replay, options);
    const guaranteesHeld = await run;
    if (without === undefined) process.exitCode = guaranteesHeld ? 0 : 1;
    else reportPlantedBug(without, { isFound: !guaranteesHeld });
  });
}

/** A run with a planted bug succeeds if it finds that bug. */
function reportPlantedBug({ name, description }: Mutant, { isFound }: { readonly isFound: boolean }): void {
  console.error(`${name}: ${isFound ? 'found' : 'NOT FOUND'}. ${description}`);
  process.exitCode = isFound ? 0 : 1;
}

/** Runs the same command in a new process, because a bug can only be planted while the code is loaded. */
async function runAgainWith(mutant: Mutant): Promise<void> {
  const env = { ...process.env, ...plant(mutant) };
  const child = spawn(process.execPath, process.argv.slice(1), { stdio: 'inherit', env });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  await once(child, 'exit');
  process.exitCode = child.exitCode ?? (child.signalCode === 'SIGINT' ? 130 : 143);
}

async function runSchedules(simulation: Simulation, options: SchedulesOptions): Promise<boolean> {
  const { campaign, seed: first, schedules: count, variant, workers, json = false } = options;
  const limits = { repeatEvery: Math.max(1, options.repeatEvery), endAfterMs: options.minutes * 60_000 };
  let reportedAtMs = 0;
  const onProgress = ({ totals, failures, elapsedMs }: Verdict): void => {
    if (!process.stderr.isTTY || elapsedMs - reportedAtMs < progressEveryMs) return;
    reportedAtMs = elapsedMs;
    console.error(`${totals.schedules} of ${count} schedules, ${failures.length} failed`);
  };
  const verdict = await runCampaign(campaign, { first, count, variant, ...limits }, { workers, onProgress });
  console.log(json ? JSON.stringify(verdict) : verdictTable(verdict));
  await explain(simulation, verdict, options);
  if (wantsRecording(options)) await record(simulation, verdict, options);
  return verdict.failures.length === 0;
}

/** Saves a replayable recording of the first failing run, after shrinking it, or of the first run if none failed. */
async function record(
  simulation: Simulation,
  { failures: [failure] }: Verdict,
  options: SchedulesOptions,
): Promise<void> {
  const { campaign, variant, without } = options;
  const { seed } = failure ?? options;
  const { plan } = await runAndDescribe(simulation, simulation.generate(seed, variant), { shrink: true, lines: 0 });
  const title = `${campaign}, seed ${seed}${without === undefined ? '' : `, with the bug ${without.name}`}`;
  await deliverRecording(await recordSchedule(simulation, plan, { title }), options);
}

/** Prints each failure with the command that replays it. The first few are shrunk and written to files. */
async function explain(simulation: Simulation, { failures }: Verdict, options: SchedulesOptions): Promise<void> {
  const { campaign: of, variant, without } = options;
  const again = `npm run simulate -- ${of}${without === undefined ? '' : ` --without "${without.name}"`}`;
  const flag = variant === without?.where ? '' : ` --${variant}`;
  for (const { seed, promise, detail } of failures) {
    console.error(`seed ${seed}: ${promise}\n  ${detail}\n  ${again}${flag} --replay ${seed}`);
  }
  for (const { seed } of failures.filter(({ promise }) => promise !== 'Determinism').slice(0, failuresExplained)) {
    const { description, ...run } = await runAndDescribe(simulation, simulation.generate(seed, variant), {
      shrink: true,
      lines: 40,
    });
    const path = await writeReplayFile(options.failures, simulation, { of, seed, ...run });
    console.error(
      [`\nseed ${seed}, shrunk to the steps that cause the failure:`, ...description, `${again} --replay ${path}`].join(
        '\n',
      ),
    );
  }
}
