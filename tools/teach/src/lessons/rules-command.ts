import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { type RecordingOptions, saveRecording } from '@toystore/simulate/recording/recording-options';
import { watch } from '../player/watch.js';
import { lessonLines, ruleLines } from './lesson-text.js';
import { findLesson, listRules, NoScheduleError, taughtCalled } from './lessons.js';

interface RulesOptions extends RecordingOptions {
  readonly all: boolean;
  readonly json?: boolean;
}

const details = `
A lesson's schedule consists of moves, such as an election, a sale or a crash. A
breadth-first search finds the schedule with the fewest moves of the kinds that
the lesson allows. The run continues until the damage is visible. Both runs are
recordings of the real code, whose indexes, terms and times are not renumbered.

For a rule without a written lesson, the command tries up to 1,000 random
schedules, and shows the first that fails. Some of these rules are tested only by
a scripted scenario. The command then finds no schedule, and exits with 1.`;

export function rulesCommand(): Command {
  return new Command('rules')
    .description('Lists the rules of Raft, orders and the cache. Removes one rule and shows what breaks without it.')
    .argument('[rule]', 'the number or name of a rule in the list')
    .option('--all', 'also list the rules that have no written lesson', false)
    .option('--watch', 'show the list or the lesson in a browser, until Ctrl-C')
    .option('--record <folder>', 'write without-rule.jsonl and with-rule.jsonl to this folder')
    .option('--json', 'print the list, or the rule with both recordings, as JSON')
    .addHelpText('after', details)
    .action((typed: string | undefined, options: RulesOptions) =>
      typed === undefined ? list(options) : teach(typed, options),
    );
}

async function list({ all, ...options }: RulesOptions): Promise<void> {
  if (options.record !== undefined)
    throw new UsageError('--record needs a rule, as in: rules 1 --record lesson. Nothing was written.');
  if (options.watch === true) return watch({ all });
  const rules = listRules({ all });
  const hint = 'To remove a rule: npm run simulate -- rules 1 (add --watch for a browser)';
  console.log(options.json === true ? JSON.stringify(rules) : [...ruleLines(rules), '', hint].join('\n'));
}

async function teach(typed: string, options: RulesOptions): Promise<void> {
  const { mutant, chapter } = taughtCalled(typed);
  try {
    if (options.watch !== true || options.record !== undefined) await print(mutant.name, options);
    if (options.watch === true) await watch({ rule: mutant.name, all: options.all || chapter === undefined });
  } catch (error) {
    if (!(error instanceof NoScheduleError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  }
}

async function print(name: string, { json, record }: RulesOptions): Promise<void> {
  if (process.stderr.isTTY) console.error('Searching…');
  const lesson = await findLesson(name);
  const width = process.stdout.isTTY ? Math.min(Math.max(process.stdout.columns, 60), 160) : 120;
  console.log(json === true ? JSON.stringify(lesson) : lessonLines(lesson, width).join('\n'));
  if (record === undefined) return;
  await saveRecording(join(resolve(record), 'without-rule.jsonl'), lesson.withoutRule);
  await saveRecording(join(resolve(record), 'with-rule.jsonl'), lesson.withRule);
}
