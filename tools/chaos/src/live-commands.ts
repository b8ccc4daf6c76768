import { endProcess } from '@toystore/lab';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withRecordingOptions } from '@toystore/simulate/recording/recording-options';
import { seedNumber, wholeNumber, wholeNumberFrom } from '@toystore/simulate/command-line/numbers';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { coherenceMutants } from './coherence/coherence-mutants.js';
import { engineNames } from './faults/engine-server.js';
import { type Victim, victims } from './faults/fault-plan.js';
import { coherence, type CoherenceArguments, shopping, type ShoppingArguments } from './live-actions.js';

const actions = {
  shopping: (options: ShoppingArguments): Promise<void> => shopping(options).then(() => endProcess()),
  coherence: (options: CoherenceArguments): Promise<void> => coherence(options).then(() => endProcess()),
};
const frontendsMax = 5;
const percent = wholeNumberFrom(0, 100);

/** Defines the `chaos` command, which runs shoppers, and its `coherence` subcommand, which checks the caches. */
export function defineChaos(command: Command, run = actions): Command {
  defineCoherence(command.command('coherence').description('Checks every response for stale stock.'), run);
  return withRecordingOptions(command)
    .option('--seconds <n>', 'duration of each run', wholeNumber, 75)
    .option('--shoppers <n>', 'concurrent shoppers', wholeNumber, 16)
    .addOption(frontendsOption(1))
    .addOption(catalogsOption())
    .addOption(
      new Option(
        '--engine <name>',
        'where the log is stored: in the store itself, or on a server that the run starts and stops',
      )
        .choices(engineNames)
        .default('raft'),
    )
    .option('--runs <n>', 'number of consecutive runs, each with its own seed and a new store', wholeNumber, 1)
    .option('--seed <n>', 'seed of the first run', seedNumber, 1)
    .option('--victims <list>', victims.join(','), victimList, ['leader', 'follower', 'catalog', 'all-orders'])
    .option('--gap-ms <n>', 'mean time between two faults', wholeNumber, 2500)
    .option('--pause-percent <n>', 'percentage of faults that are pauses', percent, 0)
    .option('--cut-percent <n>', 'percentage of faults that are network partitions', percent, 0)
    .option(
      '--suffer-percent <n>',
      'percentage of faults that are injected inside a process: crashes at named points, faulty disks',
      percent,
      0,
    )
    .option('--keep', 'keep the data folders of runs that passed')
    .option('--json', 'print one line of JSON for each run')
    .enablePositionalOptions()
    .action(async (options: ShoppingArguments) => {
      if (options.pausePercent + options.cutPercent + options.sufferPercent > 100) {
        command.error('Pauses, partitions and faults inside a process add up to more than 100 percent.');
      }
      if (options.victims.includes('server') && options.engine === 'raft') {
        command.error('There is no server to crash. Use --engine postgres or --engine etcd.');
      }
      await run.shopping(options);
    });
}

export function defineCoherence(command: Command, run = actions): Command {
  return withRecordingOptions(command)
    .option('--readers <n>', 'number of connections that read', wholeNumberFrom(1, 1000), 12)
    .addOption(frontendsOption(3))
    .addOption(catalogsOption())
    .option('--reads <n>', 'number of responses to check', wholeNumber, 1_000_000)
    .option('--seconds-max <n>', 'give up after this time', wholeNumber, 1800)
    .option('--seed <n>', 'seed of faults, readers and writers', seedNumber, 1)
    .option('--gap-ms <n>', 'mean time between two faults', wholeNumber, 4000)
    .option(
      '--without <rule>',
      'remove a rule from the store’s code; exit code 0 only if wrong responses are found',
      (name) => mutantCalled(coherenceMutants, name).name,
    )
    .option('--keep', 'keep the data folder when the run passed')
    .option('--json', 'print the report as JSON')
    .addHelpText('after', `\nRules that can be removed:\n${ruleLines().join('\n')}`)
    .action((options: CoherenceArguments) => run.coherence(options));
}

function victimList(text: string): Victim[] {
  return text.split(',').map((name) => {
    const victim = victims.find((each) => each === name);
    if (victim === undefined) throw new InvalidArgumentError(`Victims are ${victims.join(', ')}.`);
    return victim;
  });
}

function frontendsOption(byDefault: number): Option {
  return new Option('--frontends <n>', `number of frontends, 1 to ${frontendsMax}`)
    .default(byDefault)
    .argParser(wholeNumberFrom(1, frontendsMax));
}

function catalogsOption(): Option {
  return new Option('--catalogs <n>', 'number of catalogs: 1, 3 or 5; faults target the leader')
    .default(1)
    .argParser(wholeNumberFrom(1, 5));
}

function ruleLines(): string[] {
  const nameLength = Math.max(...coherenceMutants.map(({ name }) => name.length));
  return coherenceMutants.map(({ name, description }) => `  ${name.padEnd(nameLength)}  ${description}`);
}
