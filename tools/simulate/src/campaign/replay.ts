import { Command } from 'commander';
import { recordSchedule } from '../recording/record-schedule.js';
import {
  deliverRecording,
  type RecordingOptions,
  wantsRecording,
  withRecordingOptions,
} from '../recording/recording-options.js';
import { simulationCalled } from '../campaigns.js';
import { seedOrFile } from '../command-line/choices.js';
import { wholeNumber } from '../command-line/numbers.js';
import { UsageError } from '../command-line/usage-error.js';
import type { Outcome, Simulation } from './campaign.js';
import { readReplayFile } from './replay-file.js';

export interface ReplayOptions extends RecordingOptions {
  /** How many lines to print from the end of the run's event trace. */
  readonly lines: number;
  readonly shrink?: boolean;
  /** The name of the simulation to run. Defaults to the one named in the failure file, or to `raft` for a seed. */
  readonly campaign?: string;
  readonly variant?: string | undefined;
}

export function replayCommand(): Command {
  return withRecordingOptions(new Command('replay'))
    .description('Runs schedules again and prints their messages.')
    .argument(
      '<what...>',
      'failure files, or seeds of the raft campaign',
      (what: string, before: readonly string[] = []) => [...before, seedOrFile(what)],
    )
    .option('--lines <n>', 'how many of the last message lines to print', wholeNumber, 80)
    .option('--shrink', 'shrink the schedule first')
    .action(async (what: readonly string[], options: ReplayOptions) => {
      if (what.length > 1 && wantsRecording(options))
        throw new UsageError('A recording covers one schedule, so name only one. Nothing was run.');
      for (const source of what) if (!(await replay(source, options))) process.exitCode = 1;
    });
}

/** Reruns the simulation of a seed or a failure file and prints its events. Resolves to whether all checks passed. */
export async function replay(source: string, options: ReplayOptions): Promise<boolean> {
  const file = /^\d+$/.test(source) ? undefined : await readReplayFile(source, options.campaign);
  const simulation = await simulationCalled(file?.of ?? options.campaign ?? 'raft');
  const generated = file === undefined ? simulation.generate(Number(source), options.variant) : file.plan;
  const { plan, outcome, description } = await runAndDescribe(simulation, generated, options).catch(
    (cause: unknown) => {
      if (file === undefined) throw cause;
      throw new UsageError(`The plan in ${source} cannot be run: ${String(cause)}. Was it edited?`, { cause });
    },
  );
  const { breach, digest, counts } = outcome;
  const sums = Object.entries(counts).flatMap(([name, sum]) =>
    typeof sum === 'number' ? `${name} ${Math.round(sum)}` : [],
  );

  // Omit the faults from the JSON, because they are described below.
  console.log(JSON.stringify(plan, (key, value: unknown) => (key === 'faults' || key === 'steps' ? undefined : value)));
  console.log([...description, `trace ${digest}; ${sums.join(', ')}`].join('\n'));
  if (file !== undefined && options.shrink !== true && file.digest !== digest) {
    console.log(
      `It was ${String(file.digest)} when the file was written: the code or the simulator has changed since.`,
    );
  }
  console.log(breach === undefined ? 'Every guarantee held.' : `BROKEN: ${breach.promise}, ${breach.detail}`);
  if (wantsRecording(options)) {
    const title = `${file?.of ?? options.campaign ?? 'raft'}, ${file === undefined ? 'seed ' : ''}${source}`;
    await deliverRecording(await recordSchedule(simulation, plan, { title }), options);
  }
  return breach === undefined;
}

/** Runs a plan and describes its faults and its last messages. With `shrink`, a failing plan is shrunk first. */
export async function runAndDescribe(
  simulation: Simulation,
  generated: unknown,
  { shrink = false, lines }: ReplayOptions,
): Promise<{ readonly plan: unknown; readonly outcome: Outcome; readonly description: readonly string[] }> {
  const shrinks = shrink && (await simulation.run(generated)).breach !== undefined;
  const plan = shrinks ? ((await simulation.shrink?.(generated)) ?? generated) : generated;
  const outcome = await simulation.run(plan, { record: true });
  const { sequence = [] } = outcome;
  const description = [...(simulation.describe?.(plan) ?? []), ...sequence.slice(Math.max(0, sequence.length - lines))];
  return { plan, outcome, description };
}
