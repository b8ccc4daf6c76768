import { type Command, Option } from 'commander';
import {
  deliverRecording,
  recorderFor,
  type RecordingOptions,
  withRecordingOptions,
} from '../../recording/recording-options.js';
import { unknown } from '../../command-line/choices.js';
import { countingNumbers, seedNumber, wholeNumber } from '../../command-line/numbers.js';
import { type HostOption, hostOf, hostOption } from '../host-option.js';
import { pointsCalled, type ProtocolPoint, protocolPoints } from '../store/protocol-points.js';
import {
  allDirectedRuns,
  type DirectedFault,
  directedFaults,
  type DirectedRun,
  runAtPoint,
  usualVisit,
} from './run-at-point.js';

interface PointsOptions extends HostOption, RecordingOptions {
  readonly seed: number;
  readonly seeds: number;
  readonly visits?: readonly number[];
  readonly only: string;
  readonly point?: ProtocolPoint;
  readonly fault?: DirectedFault;
  readonly lines: number;
}

/** Defines `simulate order-points`, which injects each fault at each point of an order's request path. */
export function definePoints(command: Command): Command {
  return withRecordingOptions(command)
    .option('--seed <number>', 'seed of the first run', seedNumber, 1)
    .option('--seeds <n>', 'how many seeds to run for each fault at each point', wholeNumber, 1)
    .option(
      '--visits <list>',
      'inject the fault the n-th time that the point is reached, with one run for each number: 1,2,3 (default: 2, or 1 for a rarely reached point)',
      countingNumbers,
    )
    .addOption(hostOption())
    .option('--only <text>', 'only points whose name contains this text', '')
    .option('--point <name>', 'repeat one run and print its messages: at this point…', pointCalled)
    .addOption(new Option('--fault <name>', '…with this fault').choices(directedFaults))
    .option('--lines <n>', 'how many of the last message lines to print', wholeNumber, 200)
    .action(async (options: PointsOptions) => {
      const problem = problemOf(options);
      if (problem !== undefined) command.error(`error: ${problem} Nothing was run.`);
      const { point, fault } = options;
      const isOne = point !== undefined && fault !== undefined;
      process.exitCode = (await (isOne ? one(options, { point, fault }) : all(options))) ? 0 : 1;
    });
}

function pointCalled(typed: string): ProtocolPoint {
  const [point] = pointsCalled((name) => name === typed);
  if (point !== undefined) return point;
  const names = protocolPoints.map(({ name }) => name);
  throw unknown('point', typed, names);
}

function problemOf({ point, fault, seeds, visits = [], only }: PointsOptions): string | undefined {
  if (seeds < 1) return '--seeds must be at least 1.';
  if (pointsCalled((name) => name.includes(only)).length === 0) return `No point has "${only}" in its name.`;
  if ((point === undefined) !== (fault === undefined)) return '--point and --fault must be used together.';
  if (point !== undefined && (seeds > 1 || visits.length > 1)) return '--point takes only one seed and one visit.';
  return undefined;
}

/** The results, over all seeds, of one fault injected the nth time that an order reaches one `ProtocolPoint`. */
interface Tally {
  readonly run: DirectedRun;
  runs: number;
  struck: number;
}

async function all(options: PointsOptions): Promise<boolean> {
  const { seed, seeds, visits, only } = options;
  const choice = { seed, seeds, host: hostOf(options), ...(visits !== undefined && { visits }) };
  const points = pointsCalled((name) => name.includes(only));
  const runs = allDirectedRuns(choice).filter(({ point }) => points.includes(point));
  const tallies = new Map<string, Tally>();
  let broken = 0;
  let firstBroken: DirectedRun | undefined;
  for (const run of runs) {
    const { struck, failure } = await runAtPoint(run);
    const what = `${run.fault} at "${run.point}", visit ${run.visit}`;
    const tally = tallies.get(what) ?? { run, runs: 0, struck: 0 };
    tallies.set(what, { run, runs: tally.runs + 1, struck: tally.struck + Number(struck) });
    if (failure === undefined) continue;
    broken += 1;
    firstBroken ??= run;
    reportFailure(`${what}, seed ${run.seed}: ${failure.detail}`, run);
  }
  const idle = [...tallies].filter(([, { struck }]) => struck === 0);
  for (const [what, { run, runs: count }] of idle)
    reportFailure(`${what}: the fault was not injected in any of ${count} runs`, run);
  report([...tallies.values()]);
  console.log(
    `${runs.length} runs (${choice.host}), ${broken} violated a guarantee, ${idle.length} faults were never injected.`,
  );
  await record(firstBroken ?? runs[0], options);
  return broken === 0 && idle.length === 0;
}

async function record(run: DirectedRun | undefined, options: RecordingOptions): Promise<void> {
  const recorder = recorderFor(options);
  if (run === undefined || recorder === undefined) return;
  const { failure } = await runAtPoint(run, { recorder });
  if (failure !== undefined) recorder.broken(failure.rule, failure.detail);
  const title = `${run.fault} at "${run.point}", seed ${run.seed}`;
  await deliverRecording(recorder.finish({ title, world: 'virtual' }), options);
}

function report(tallies: readonly Tally[]): void {
  for (const { name } of protocolPoints) {
    const here = tallies.filter(({ run }) => run.point === name);
    if (here.length === 0) continue;
    const [struck, runs] = [sum(here.map((tally) => tally.struck)), sum(here.map((tally) => tally.runs))];
    console.log(`${name.padEnd(32)} injected in ${struck} of ${runs} runs`);
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

function reportFailure(about: string, { point, fault, seed, host, visit }: DirectedRun): void {
  const module = host === 'module' ? ' --module' : '';
  console.error(about);
  console.error(
    `  npm run simulate -- order-points --point "${point}" --fault "${fault}" --seed ${seed} --visits ${visit}${module}`,
  );
}

async function one(options: PointsOptions, { point, fault }: Pick<DirectedRun, 'point' | 'fault'>): Promise<boolean> {
  const { seed, visits, lines } = options;
  const [visit = usualVisit(point)] = visits ?? [];
  const run = { point, fault, seed, host: hostOf(options), visit };
  const { reached, struck, failure, sequence } = await runAtPoint(run, { record: true });
  for (const line of sequence.slice(Math.max(0, sequence.length - lines))) console.log(line);
  console.log(
    `"${point}" was reached ${reached} times (${run.host}); the fault ${struck ? 'was injected' : 'was never injected'}.`,
  );
  console.log(failure === undefined ? 'Every guarantee held.' : `BROKEN: ${failure.rule}, ${failure.detail}`);
  await record(run, options);
  return failure === undefined && struck;
}
