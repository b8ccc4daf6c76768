import { Command, InvalidArgumentError } from 'commander';
import { benchCache } from './cache-bench.js';
import { benchFailover, killsDefault } from './failover.js';
import { benchGrowth } from './growth.js';
import { benchInstances } from './instances.js';
import type { Schedule } from './interleaved-rounds.js';
import { benchJobKills } from './jobs/job-kills.js';
import { benchManyJobs } from './jobs/many-jobs.js';
import { benchLogStore } from './log-store-bench.js';
import { type Measurement, measurementAsMarkdown, printMeasurement } from './measurement.js';
import { benchOrders } from './orders.js';
import { benchOverload } from './overload.js';
import { benchProductLists } from './product-lists.js';
import { benchReplicatedLog } from './replicated-log-bench.js';
import { benchRestart } from './restart.js';
import { leaveNothingBehind } from './scratch-folder.js';
import { benchSplit } from './split-stores.js';

function positiveCount(text: string): string {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1.');
  return text;
}

function positiveSeconds(text: string): number {
  const seconds = Number(text);
  if (!(seconds >= 0.1 && seconds <= 600)) throw new InvalidArgumentError('It must be a number from 0.1 to 600.');
  return seconds;
}

interface Flags {
  readonly kills: string;
  readonly rounds?: string;
  readonly seconds?: number;
  readonly warmUp?: number;
  readonly json?: true;
  readonly markdown?: true;
}

const given = (): Flags => program.opts();

/** For those that say so in their help; undefined: as many as each of them takes by itself. */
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
  cache: () => benchCache(),
  instances: () => benchInstances(rounds()),
  orders: () => benchOrders(schedule()),
  overload: () => benchOverload(),
  growth: () => benchGrowth(),
  split: () => benchSplit(rounds()),
  lists: () => benchProductLists(rounds()),
  commits: () => benchLogStore(rounds()),
  jobs: () => benchManyJobs(),
  'job-kills': () => benchJobKills({ kills: Number(given().kills) }),
  log: () => benchReplicatedLog(rounds()),
  restart: () => benchRestart(rounds()),
  failover: () => benchFailover({ kills: Number(given().kills) }),
};

const program = new Command('bench')
  .description(
    'Measures the store beside something simpler. Figures depend on the machine and its load; ratios much less.',
  )
  .argument('[which...]', `some of: ${Object.keys(measurements).join(', ')}; all when left out`)
  .option('--kills <n>', 'how many leaders failover and job-kills kill', positiveCount, String(killsDefault))
  .option(
    '--rounds <n>',
    'how often instances, orders, restart, split, lists, commits and log measure everything, in turns',
    positiveCount,
  )
  .option('--seconds <s>', 'length of a round of orders (default: 2)', positiveSeconds)
  .option('--warm-up <s>', 'seconds of warm-up for each service in orders (default: 20)', positiveSeconds)
  .option('--markdown', 'print tables for a document')
  .option('--json', 'print one line of JSON for each measurement')
  // 1 means that a goal was missed; a wrong command line ends with 2.
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();

const asked = program.args.length > 0 ? program.args : Object.keys(measurements);
const unknown = asked.filter((name) => !Object.hasOwn(measurements, name));
if (unknown.length > 0)
  program.error(`There is no measurement '${unknown.join(', ')}'. There are: ${Object.keys(measurements).join(', ')}.`);

leaveNothingBehind();
const print = given().json ? JSON.stringify : given().markdown ? measurementAsMarkdown : printMeasurement;
let missed = 0;
for (const measure of asked.flatMap((name) => measurements[name] ?? [])) {
  for (const measurement of [await measure()].flat()) {
    missed += measurement.goals.filter((goal) => !goal.met).length;
    console.log(print(measurement));
  }
}
process.exitCode = missed === 0 ? 0 : 1;
