import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Lesson, Rule } from '@toystore/demo/recording';
import { campaignCalled } from '@toystore/simulate/campaigns';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import type { Mutant } from '@toystore/simulate/mutants/mutant';
import { plant, plantedMutant } from '@toystore/simulate/mutants/plant';
import { inWorkspace } from '@toystore/simulate/workspace';
import { type Chapter, lecture, type Subject } from './lecture.js';

/** A deliberately injected bug that can be shown as a lesson. */
export interface Taught {
  readonly subject: Subject;
  readonly campaign: string;
  readonly mutant: Mutant;
  /** The bug's entry in `lecture`. Without one, random simulation runs are searched for a failure instead. */
  readonly chapter?: Chapter;
}

/** The output of `lesson-process.js` for one of a lesson's two runs, with or without the rule. */
export interface LessonRun {
  readonly schedule: unknown;
  readonly found: string;
  readonly recording: string;
}

export class NoScheduleError extends Error {
  override readonly name = 'NoScheduleError';
  readonly code = 'NO_SCHEDULE';

  constructor({ campaign, mutant: { name } }: Taught) {
    super(
      `None of the schedules that were tried violates a guarantee with the bug '${name}'. It needs a directed scenario or a longer search: npm run simulate -- mutants ${campaign} --only "${name}"`,
    );
  }
}

const processMsMax = 300_000;

/** Lists the bugs that `lecture` teaches, in order, followed by the other injectable bugs of the same simulations. */
function allTaught(): readonly Taught[] {
  const planted = lecture.flatMap((subject) =>
    subject.campaigns.flatMap((campaign) =>
      campaignCalled(campaign).mutants.map((mutant) => ({ subject, campaign, mutant })),
    ),
  );
  const chapters = lecture
    .flatMap(({ chapters }) => chapters)
    .flatMap((chapter) =>
      planted.filter(({ mutant }) => mutant.name === chapter.bug).map((bug) => ({ ...bug, chapter })),
    );
  return [...chapters, ...planted].filter(
    ({ mutant }, offset, all) => all.findIndex((other) => other.mutant.name === mutant.name) === offset,
  );
}

export function listRules({ all = false } = {}): Rule[] {
  return allTaught()
    .filter(({ chapter }) => all || chapter !== undefined)
    .map(ruleOf);
}

/** @param typed a bug's name, or its number in the output of the `rules` command @throws UsageError */
export function taughtCalled(typed: string): Taught {
  const taught = allTaught();
  const mutants = taught.map(({ mutant }) => mutant);
  if (/^\d+$/.test(typed) && taught[Number(typed) - 1] === undefined) {
    throw new UsageError(
      `There is no rule ${typed}. 'rules' lists 1 to ${listRules().length}, and 'rules --all' 1 to ${taught.length}. Nothing was run.`,
    );
  }
  return taught[Number(typed) - 1] ?? (taught[mutants.indexOf(mutantCalled(mutants, typed))] as Taught);
}

/**
 * Finds simulated events under which the named bug violates a guarantee, and replays the same events without the bug.
 * @throws NoScheduleError
 */
export async function findLesson(typed: string, signal?: AbortSignal): Promise<Lesson> {
  const taught = taughtCalled(typed);
  const { subject, mutant, chapter } = taught;
  const run = async (edits: Mutant['edits'], ...args: readonly string[]): Promise<LessonRun> => {
    const script = inWorkspace('tools/teach/dist/lessons/lesson-process.js');
    // For the run without the bug, a mutant without edits replaces any that the child would inherit from this process.
    const isPlain = edits.length === 0 && plantedMutant() === undefined;
    const env = { ...process.env, ...(!isPlain && plant({ name: mutant.name, edits })) };
    const options = { env, signal, timeout: processMsMax, maxBuffer: 128 * 1024 * 1024 };
    const { stdout } = await promisify(execFile)(process.execPath, [script, mutant.name, ...args], options);
    if (stdout === '') throw new NoScheduleError(taught);
    return JSON.parse(stdout) as LessonRun;
  };
  const { schedule, found, recording: withoutRule } = await run(mutant.edits);
  const { recording: withRule } = await run([], JSON.stringify(schedule));
  const explanation = chapter && { why: chapter.why, leftOut: subject.leftOut(chapter.detail) };
  return { rule: ruleOf(taught), ...explanation, found, withoutRule, withRule };
}

function ruleOf({
  subject,
  campaign,
  mutant: { name, rule, source, file, description, breaks, edits },
  chapter,
}: Taught): Rule {
  const promise = chapter?.harm ?? breaks;
  return {
    name,
    subject: chapter === undefined ? `${subject.title}: further rules` : subject.title,
    sentence: rule,
    source,
    file: file ?? (edits[0]?.[0] ?? '').replace('/dist/', '/src/').replace(/\.js$/, '.ts'),
    without: description,
    promise: `${promise}: ${campaignCalled(campaign).guarantees[promise]}`,
  };
}
