import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { benchFollowReads } from './cache/reads.js';
import { benchFollowWrites } from './cache/writes.js';
import { isBuilt } from './compare/checkout.js';
import { benchCompare } from './compare/compare.js';
import { type MeasureName, measureNames } from './compare/measures.js';
import { benchFailover, killsDefault } from './failover/failover.js';
import { benchGrowth } from './growth/growth.js';
import { barChart } from './harness/bar-chart.js';
import type { Schedule } from './harness/interleaved-rounds.js';
import { type Measurement, measurementAsMarkdown, printMeasurement } from './harness/measurement.js';
import { reportBenchmark } from './harness/progress.js';
import { useScratchFolder } from './harness/scratch-folder.js';
import { benchDrain } from './jobs/drain.js';
import { benchSchedule } from './jobs/schedule.js';
import { benchReplicatedLog } from './log/replicated-log-bench.js';
import { benchOrders } from './orders/orders.js';

function positiveCount(text: string): string {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new InvalidArgumentError('It must be a whole number of at least 1.');
  return text;
}

function positiveSeconds(text: string): number {
  const seconds = Number(text);
  if (!(seconds >= 0.1 && seconds <= 600)) throw new InvalidArgumentError('It must be a number from 0.1 to 600.');
  return seconds;
}

/** npm runs scripts in the root of the project, and passes the caller's directory in INIT_CWD. */
function callersPath(text: string): string {
  return resolve(process.env['INIT_CWD'] ?? '.', text);
}

function builtCheckout(text: string): string {
  const root = callersPath(text);
  if (!isBuilt(root))
    throw new InvalidArgumentError(`${root} is not a built checkout. Run "npm ci && npm run build" there.`);
  return root;
}

function measureList(text: string): readonly MeasureName[] {
  const names = new Set(text.split(','));
  const known = measureNames.filter((name) => names.has(name));
  if (known.length < names.size)
    throw new InvalidArgumentError(`It must be a comma-separated list of: ${measureNames.join(', ')}.`);
  return known;
}

interface Flags {
  readonly baseline?: string;
  readonly only?: readonly MeasureName[];
  readonly kills: string;
  readonly rounds?: string;
  readonly seconds?: number;
  readonly warmUp?: number;
  readonly charts?: string;
  readonly json?: true;
  readonly markdown?: true;
}

const given = (): Flags => program.opts();

/** Returns the `--rounds` option. If it is omitted, each benchmark uses its own default. */
const rounds = (): { rounds?: number } => {
  const { rounds: count } = given();
  return count === undefined ? {} : { rounds: Number(count) };
};

function schedule(): Partial<Schedule> {
  const { seconds, warmUp } = given();
  return {
    ...rounds(),
    ...(seconds !== undefined && { seconds }),
    ...(warmUp !== undefined && { warmUpSeconds: warmUp }),
  };
}

const measurements: Record<string, () => Promise<Measurement | readonly Measurement[]>> = {
  'follow-reads': () => benchFollowReads(rounds()),
  'follow-writes': () => benchFollowWrites(rounds()),
  orders: () => benchOrders(schedule()),
  growth: () => benchGrowth(),
  schedule: () => benchSchedule(rounds()),
  drain: () => benchDrain(rounds()),
  log: () => benchReplicatedLog(rounds()),
  failover: () => benchFailover({ kills: Number(given().kills) }),
  compare: () =>
    benchCompare({
      ...schedule(),
      baseline: given().baseline as string,
      only: given().only,
      kills: program.getOptionValueSource('kills') === 'cli' ? Number(given().kills) : undefined,
    }),
};

const program = new Command('bench')
  .description(
    'Benchmarks the store against simpler baselines. Absolute figures depend on the machine and its load; ratios depend on them much less.',
  )
  .argument(
    '[which...]',
    `any of: ${Object.keys(measurements).join(', ')}; default: all (compare only with --baseline)`,
  )
  .option(
    '--kills <n>',
    'how many times failover kills the leader; also applies to compare, which defaults to 3 per round',
    positiveCount,
    String(killsDefault),
  )
  .option(
    '--rounds <n>',
    'number of interleaved rounds in follow-*, orders, schedule, drain, log and compare',
    positiveCount,
  )
  .option('--seconds <s>', 'length of a round of load in orders and compare (default: 2)', positiveSeconds)
  .option('--warm-up <s>', 'seconds of warm-up for each service in orders and compare (default: 20)', positiveSeconds)
  .option('--baseline <dir>', 'the built checkout that compare measures alongside this one', builtCheckout)
  .option('--only <list>', `what compare measures, any of: ${measureNames.join(',')}`, measureList)
  .option('--charts <dir>', 'write the SVG charts of orders and follow-reads to this folder', callersPath)
  .option('--markdown', 'print Markdown tables')
  .option('--json', 'print one line of JSON for each measurement')
  // Exit code 1 means that a performance goal was missed, so an invalid command line exits with 2.
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();

const hasBaseline = given().baseline !== undefined;
const all = Object.keys(measurements).filter((name) => name !== 'compare' || hasBaseline);
const requested = program.args.length > 0 ? program.args : all;
const unknown = requested.filter((name) => !Object.hasOwn(measurements, name));
if (unknown.length > 0)
  program.error(`There is no measurement '${unknown.join(', ')}'. There are: ${Object.keys(measurements).join(', ')}.`);
if (requested.includes('compare') && !hasBaseline)
  program.error('compare needs another built checkout: npm run bench -- compare --baseline <dir>');
if (!requested.includes('compare') && (hasBaseline || given().only !== undefined))
  program.error('--baseline and --only apply only to compare.');

const { charts } = given();
if (charts !== undefined) mkdirSync(charts, { recursive: true });
useScratchFolder();
const print = given().json ? JSON.stringify : given().markdown ? measurementAsMarkdown : printMeasurement;
let missed = 0;
for (const [offset, name] of requested.entries()) {
  reportBenchmark(name, offset, requested.length);
  for (const measurement of [(await measurements[name]?.()) ?? []].flat()) {
    missed += measurement.goals.filter((goal) => !goal.met).length;
    console.log(print(measurement));
    const { chart } = measurement;
    if (charts !== undefined && chart !== undefined)
      writeFileSync(join(charts, `${chart.name}.svg`), barChart(measurement, chart));
  }
}
process.exitCode = missed === 0 ? 0 : 1;
