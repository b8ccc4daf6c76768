import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Interrupts } from '@toystore/service/interrupts';
import { endProcess, LabError } from '@toystore/lab';
import type { Command } from 'commander';
import {
  deliverRecording,
  recorderFor,
  type RecordingOptions,
  withRecordingOptions,
} from '@toystore/simulate/recording/recording-options';
import { seedUpTo, wholeNumberFrom } from '@toystore/simulate/command-line/numbers';
import { openProgress } from './progress.js';
import { summary } from './summary.js';
import { evaluate } from '../measure/evaluate.js';
import { ShoppingFailedError } from '../measure/shoppers.js';
import { evaluationPage } from '../page/evaluation-page.js';

const shares = [0, 0.2, 0.4, 0.6, 0.8, 1];
const thorough = { warmUpSeconds: 21, rounds: 12, stepSeconds: 0.4, victims: ['leader', 'follower'] } as const;
const quick = { warmUpSeconds: 4, rounds: 4, stepSeconds: 0.3, victims: ['leader'] } as const;

interface EvaluateArguments extends RecordingOptions {
  readonly quick?: boolean;
  readonly seed?: number;
  readonly clients: number;
  readonly html: string;
  /** The path of the JSON file. By default, it is next to the HTML page. */
  readonly json?: string;
  readonly toys?: string;
}

const seedMax = 0xffff_ffff;
const clientsMax = 100;

const notes = `
A percentile or ratio needs at least 20 samples, and p99 needs 100. With fewer, the report shows
"too few samples", and the JSON has the raw value with its count. The report begins with a warning
if the machine was busy before the run.

Exit codes:
  0    Every order matches its record, and every invariant holds.
  1    An order does not match its record, or an invariant is violated.
  2    The command line is invalid.
  130  Ctrl-C interrupted the run before any failure was found. The report is still written.`;

export function defineEvaluate(command: Command): Command {
  return withRecordingOptions(command)
    .option(
      '--quick',
      'shorten the warm-up, run fewer rounds and kill only leaders: finishes within 90 s on an idle machine, with less precise figures',
    )
    .option('--clients <count>', 'number of concurrent shoppers', wholeNumberFrom(1, clientsMax), 5)
    .option('--seed <number>', 'repeat the requests and kills of this seed (default: a random seed)', seedUpTo(seedMax))
    .option('--html <file>', 'path of the HTML report', 'data/var/evaluation/report.html')
    .option('--json <file>', 'path of the JSON figures (default: next to the report, as .json)')
    .option('--toys <file>', 'sell the toys in this list')
    .addHelpText('after', notes)
    .showHelpAfterError('(see: --help)')
    .action(run);
}

async function run({
  html,
  json,
  toys,
  clients,
  seed = randomInt(2 ** 32),
  ...options
}: EvaluateArguments): Promise<void> {
  const page = resolve(html);
  const figures = resolve(json ?? `${html.replace(/\.html?$/i, '')}.json`);
  // Create the folders first, so that an unwritable path does not waste a whole measurement.
  for (const path of [page, figures]) mkdirSync(dirname(path), { recursive: true });
  const recorder = recorderFor(options);
  const progress = openProgress();
  const interrupts = new Interrupts({
    onFirst: () => {
      progress.stop();
      process.stderr.write(
        'Stopping. The orders are verified and the report is written. Press Ctrl-C again to stop immediately.\n',
      );
    },
  });
  try {
    const evaluation = await evaluate({
      ...(options.quick === true ? quick : thorough),
      seed,
      again: `npm run evaluate --${options.quick === true ? ' --quick' : ''} --clients ${clients} --seed ${seed}`,
      clients,
      recorder,
      probs: shares,
      toys: toys === undefined ? undefined : resolve(toys),
      stop: interrupts.signal,
      onStep: ({ what, done }) => progress.step(what, done),
    });
    progress.stop();
    writeFileSync(figures, `${JSON.stringify(evaluation)}\n`);
    writeFileSync(page, evaluationPage(evaluation));
    process.stdout.write(
      `${summary(evaluation)}\nThe report: ${page}\nThe figures: ${figures}\n${evaluation.evidence === undefined ? '' : `The data of the stores: ${evaluation.evidence}\n`}`,
    );
    process.exitCode = evaluation.exitCode;
    const header = { title: `evaluate, seed ${seed}`, world: 'live', command: evaluation.again } as const;
    if (recorder !== undefined) await deliverRecording(recorder.finish(header, evaluation.verdict), options);
  } catch (error) {
    progress.stop();
    if (!(error instanceof LabError || error instanceof ShoppingFailedError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  }
  endProcess();
}
