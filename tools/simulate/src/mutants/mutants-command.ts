import { Command } from 'commander';
import type { Campaign, Catch } from '../campaign/campaign.js';
import { runCampaign } from '../campaign/run-campaign.js';
import { campaignCalled } from '../campaigns.js';
import { seedNumber, wholeNumber } from '../command-line/numbers.js';
import { UsageError } from '../command-line/usage-error.js';
import { chooseMutants } from './choose.js';
import { runMutant, type MutantLimits } from './run-mutant.js';
import type { Mutant } from './mutant.js';

interface MutantsOptions extends MutantLimits {
  readonly workers: number;
  readonly control: boolean;
  readonly only?: string | undefined;
  readonly markdown?: true;
}

interface Target {
  readonly campaign: Campaign;
  readonly mutant: Mutant;
}

export function mutantsCommands(campaigns: readonly Campaign[]): readonly Command[] {
  const test = (names: readonly string[], options: MutantsOptions): Promise<void> =>
    runMutants(targetsOf(campaigns, names, options.only ?? ''), options);
  return [
    withOptions('mutants', 300)
      .description('Plants bugs one at a time and lists what catches each. Exit code 1 if a bug is not caught.')
      .argument('[campaigns...]', 'names of campaigns, or "all"', ['raft'])
      .action(test),
    withOptions('order-mutants', 200)
      .description('Short for: mutants orders')
      .action((options: MutantsOptions) => test(['orders'], options)),
    withOptions('cache-mutants', 400)
      .description('Short for: mutants cache, followed by a control run')
      .argument('[schedules]', 'as --schedules', wholeNumber)
      .argument('[text]', 'as --only')
      .action(async (schedules: number | undefined, text: string | undefined, given: MutantsOptions) => {
        const options = { ...given, schedules: schedules ?? given.schedules, only: text ?? given.only };
        await test(['cache'], options);
        await checkUnchangedCache(options);
      }),
  ];
}

function withOptions(name: string, schedules: number): Command {
  return new Command(name)
    .option('--schedules <n>', 'maximum number of random schedules for each bug', wholeNumber, schedules)
    .option('--seed <n>', 'seed of the first schedule', seedNumber, 1)
    .option('--workers <n>', 'how many bugs to test concurrently', wholeNumber, 2)
    .option('--only <text>', 'only these bugs: comma-separated names, or part of a name')
    .option('--no-random', 'use random schedules only for bugs that no directed scenario caught')
    .option(
      '--quick',
      'like --no-random, but also start with the schedule that last caught the bug, and skip the named points',
    )
    .option('--no-control', 'skip the control run on the unchanged code (cache-mutants)')
    .option('--markdown', 'print a Markdown table');
}

async function runMutants(targets: readonly Target[], options: MutantsOptions): Promise<void> {
  process.exitCode = 1;
  if (options.markdown)
    console.log('| campaign | mutant | the rule | breaks | caught by |\n' + '| --- '.repeat(5) + '|');

  // The lines keep the table's order and contain no durations, so that two outputs can be compared with `diff`.
  const lines: string[] = [];
  let [printed, caught] = [0, 0];
  const waiting = targets.entries();
  const work = async (): Promise<void> => {
    for (const [offset, target] of waiting) {
      const result = await runMutant(target.campaign, target.mutant, options).catch((error: unknown) => String(error));
      if (typeof result === 'object') caught += 1;
      lines[offset] = lineOf(target, result, options);
      while (printed in lines) console.log(lines[printed++]);
    }
  };
  await Promise.all(Array.from({ length: Math.min(Math.max(1, options.workers), targets.length) }, work));
  console.log(`\n${caught} of ${targets.length} mutants caught.`);
  if (caught === targets.length) process.exitCode = 0;
}

/** The control run: without a mutant, the cache must pass both variants of its simulation with the same seeds. */
async function checkUnchangedCache(options: MutantsOptions): Promise<void> {
  for (const variant of options.control ? ['store', 'ledger'] : []) {
    const range = { first: options.seed, count: options.schedules, repeatEvery: Infinity, variant };
    const [failure] = (await runCampaign('cache', range, options)).failures;
    if (failure === undefined) continue;
    console.log(`The unchanged ${variant} broke ${failure.promise} with seed ${failure.seed}: ${failure.detail}`);
    process.exitCode = 1;
  }
}

function targetsOf(campaigns: readonly Campaign[], names: readonly string[], only: string): readonly Target[] {
  const candidates = campaigns.filter(({ mutants }) => mutants.length > 0);
  const chosen = new Set(
    names.flatMap((name) =>
      name === 'all' ? candidates : campaignCalled(name, candidates, 'campaign with planted bugs'),
    ),
  );
  const homes = candidates.filter(({ mutants }) => mutants.some(({ name }) => only === name));
  const all = [...chosen].flatMap((campaign) => campaign.mutants.map((mutant) => ({ campaign, mutant })));
  const mutants = all.map(({ mutant }) => mutant);
  if (homes[0] !== undefined && !mutants.some(({ name }) => name.includes(only))) {
    const suggestion = `mutants ${homes[0].name} --only '${only}'`;
    throw new UsageError(`That bug is planted in another campaign. Did you mean: ${suggestion}? Nothing was run.`);
  }
  const wanted = chooseMutants(mutants, only);
  return all.filter(({ mutant }) => wanted.includes(mutant));
}

/** @param result if it is a string, the reason why the mutant could not be run */
function lineOf(
  { campaign, mutant }: Target,
  result: Catch | string | undefined,
  { markdown }: MutantsOptions,
): string {
  const how =
    result === undefined
      ? `SURVIVES: ${mutant.description}`
      : typeof result === 'string'
        ? `NOT RUN: ${result}`
        : howCaught(result);
  return markdown
    ? `| ${[campaign.name, `\`${mutant.name}\``, mutant.rule, mutant.breaks, how].join(' | ')} |`
    : `${campaign.name.padEnd(13)}  ${mutant.name.padEnd(48)}  ${how}`;
}

function howCaught({ scenario, schedules, seed, promise }: Catch): string {
  const random = `${schedules} ${schedules === 1 ? 'schedule' : 'schedules'} (seed ${seed}): ${promise}`;
  return [scenario ?? [], schedules === undefined ? [] : random].flat().join('; ');
}
