import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { unknown } from '@toystore/simulate/command-line/choices';
import { positiveNumber, seedNumber, wholeNumberFrom } from '@toystore/simulate/command-line/numbers';
import { breachText, commandLine, section } from '../own-raft/verdict-text.js';
import {
  deliverRecording,
  wantsRecording,
  withRecordingOptions,
  type RecordingOptions,
} from '@toystore/simulate/recording/recording-options';
import { faultFamilies, type FaultFamily } from './live-faults.js';
import { LiveSchedule, type LiveOptions, type LiveOutcome } from './live-schedule.js';
import { maelstromGuarantees } from './guarantees.js';
import { maelstromHelp } from './help.js';

interface Options extends Omit<LiveOptions, 'logs'>, RecordingOptions {
  readonly logs?: string;
  readonly schedules: number;
  readonly seed: number;
  readonly json?: true;
}

const families = Object.keys(faultFamilies) as FaultFamily[];
/**
 * The default fault families. Maelstrom provides no disk and does not require request deduplication, so a correct
 * program may fail under `kill` and `duplicate`.
 */
const usualFamilies: readonly FaultFamily[] = ['partition', 'pause', 'network'];

export function define(command: Command): void {
  withRecordingOptions(command)
    .argument('<program>', 'the executable of one node, or its interpreter (docs/teaching/grading.md)')
    .argument('[arguments...]', 'its arguments; put -- before the program if one begins with a dash')
    .option('--nodes <n>', 'how many nodes', wholeNumberFrom(1, 7), 3)
    .option('--schedules <n>', 'how many schedules, each with new processes', wholeNumberFrom(1, 1000), 3)
    .option('--seed <n>', 'seed of the first schedule', seedNumber, 1)
    .option('--seconds <n>', 'time with faults in each schedule', wholeNumberFrom(1, 600), 15)
    .addOption(
      new Option('--faults <list>', `all, none, or some of ${families.join(',')}`)
        .argParser(parseFamilies)
        .default(usualFamilies, usualFamilies.join(',')),
    )
    .option('--stretch <n>', 'a fault lasts up to n times 3 s; more for slow elections', wholeNumberFrom(1, 20), 2)
    .option('--hang-seconds <n>', 'how long to wait for init, each kind of operation, and recovery', positiveNumber, 20)
    .option('--memory-mb <n>', 'memory of one node with its children', wholeNumberFrom(16, 65_536), 512)
    .option('--logs <folder>', "keep the history and each node's stderr here (default: a temporary folder, on failure)")
    .option('--json', 'print the verdict as one line of JSON')
    .addHelpText('after', maelstromHelp)
    .hook('preAction', () => {
      if (process.platform === 'win32')
        command.error(
          'error: this test signals process groups, which Windows does not have. Use WSL. Nothing was run.',
        );
    })
    .action(run);
}

function parseFamilies(text: string): readonly FaultFamily[] {
  if (text === 'all') return families;
  if (text === 'none') return [];
  const names = text.split(',') as FaultFamily[];
  for (const name of names) if (!families.includes(name)) throw unknown('fault', name, families);
  return names;
}

async function run(executable: string, args: readonly string[], options: Options): Promise<void> {
  // npm runs scripts in the repository root. `INIT_CWD` is the folder in which the user ran npm.
  const program = { executable, args, cwd: process.env['INIT_CWD'] ?? process.cwd() };
  const schedules: Omit<LiveOutcome, 'recording'>[] = [];
  const logs =
    options.logs === undefined ? mkdtempSync(join(tmpdir(), 'maelstrom-logs-')) : resolve(program.cwd, options.logs);
  const runSeed = async (seed: number): Promise<LiveOutcome> => {
    const { recording, ...finished } = await new LiveSchedule(program, seed, { ...options, logs }).run();
    const isKept = options.logs !== undefined || finished.breach !== undefined;
    if (!isKept && finished.logs !== undefined) rmSync(finished.logs, { recursive: true, force: true });
    const outcome = isKept ? finished : { ...finished, logs: undefined };
    schedules.push(outcome);
    if (!options.json) console.log(scheduleLine(outcome));
    return { recording, ...outcome };
  };
  if (!options.json) console.error(`Each schedule runs for ${options.seconds} s of real time and a little more.`);
  let shown: LiveOutcome;
  try {
    shown = await runSeed(options.seed);
    while (schedules.length < options.schedules) {
      const outcome = await runSeed(options.seed + schedules.length);
      if (shown.breach === undefined) shown = outcome;
    }
  } finally {
    const isNeeded = options.logs !== undefined || schedules.some(({ breach }) => breach !== undefined);
    if (!isNeeded) rmSync(logs, { recursive: true, force: true });
  }

  const { breach, seed, faults, stderr, recording } = shown;
  const { nodes, seconds, stretch } = options;
  const flags = Object.entries({
    seed,
    schedules: 1,
    nodes,
    seconds,
    stretch,
    faults: options.faults.join(',') || 'none',
  });
  const again = commandLine([
    'maelstrom',
    ...flags.flatMap(([name, value]) => [`--${name}`, value]),
    '--watch',
    '--',
    executable,
    ...args,
  ]);
  const untried = families.filter((family) => schedules.every(({ faultsNotTried }) => faultsNotTried.includes(family)));
  process.exitCode = breach === undefined ? 0 : 1;
  if (!options.json) process.stdout.write(section('Warnings', warningLines(schedules)));
  if (options.json)
    console.log(JSON.stringify({ passed: breach === undefined, schedules, notRun: { faults: untried } }));
  else if (breach === undefined) {
    console.log(`\nEvery history was linearizable.${untriedText(untried, options.faults)}`);
    console.log(
      'A pass is not a proof. Random faults rarely expose mistakes that need a certain sequence of elections, such as comparing logs by length, committing an entry of an earlier term, or forgetting a vote. own-raft tests those rules directly.',
    );
    if (options.logs !== undefined) console.log(`The history and each node's stderr: ${logs}`);
  } else {
    console.log(breachText('Your program', { seed, ...breach }, maelstromGuarantees));
    console.log(section('The last faults before it', faults.slice(-8)) + section('The end of its stderr', stderr));
    console.log(`The history and each node's stderr: ${shown.logs}`);
    console.log(`To watch the same faults in a browser: ${again}`);
  }
  if (wantsRecording(options)) await deliverRecording({ ...recording, command: again }, options);
}

function untriedText(untried: readonly FaultFamily[], chosen: readonly FaultFamily[]): string {
  const describeMissing = (names: readonly string[], remedy: string): string =>
    names.length === 0 ? '' : ` Not tried: ${names.join(', ')} (${remedy}).`;
  const omitted = untried.filter((family) => !chosen.includes(family));
  const unreached = untried.filter((family) => chosen.includes(family));
  return describeMissing(omitted, '--faults all') + describeMissing(unreached, 'more --seconds or --nodes');
}

function warningLines(schedules: readonly Pick<LiveOutcome, 'warnings'>[]): readonly string[] {
  const all = schedules.flatMap(({ warnings }) => warnings);
  return [...new Set(all.map(({ text }) => text))].flatMap((text) => {
    const same = all.filter((warning) => warning.text === text);
    const total = same.reduce((sum, { count }) => sum + count, 0);
    return [text, `  ${total === 1 ? 'Once' : `${total} times, first`}: ${same[0]?.example}`];
  });
}

function scheduleLine({ seed, breach, operations, messages, faults }: Omit<LiveOutcome, 'recording'>): string {
  const { answered, refused, unknown: open } = operations;
  const result = breach === undefined ? 'linearizable' : `FAILED: ${breach.promise}`;
  return `seed ${seed}  ${result}  (operations: ${answered} answered, ${refused} refused, ${open} unknown; messages: ${messages}; faults: ${faults.length})`;
}
