import { type Recording, writeRecording } from '@toystore/demo/recording';
import { simulationCalled } from '@toystore/simulate/campaigns';
import { isHeartbeat } from '../player/event-lines.js';
import { recordSchedule } from '@toystore/simulate/recording/record-schedule';
import { Recorder } from '@toystore/simulate/recording/recorder';
import type { Chapter } from './lecture.js';
import { type LessonRun, taughtCalled } from './lessons.js';
import { findShortest } from './small-world.js';

// `lesson-process.js <bug>` searches for a schedule that violates a guarantee. `lesson-process.js <bug> <schedule>`
// runs the given schedule. Both print the schedule with its recording, or nothing if none was found.
const [name = '', given] = process.argv.slice(2);
const { subject, campaign, mutant, chapter } = taughtCalled(name);
const schedulesMax = 1_000;

type Found = Omit<LessonRun, 'recording'>;

const found: Found | undefined =
  given !== undefined
    ? { schedule: JSON.parse(given), found: '' }
    : await (chapter === undefined ? searchCampaign() : searchSmallWorld(chapter));
if (found !== undefined) {
  const { events, ...header } = await record(found.schedule);
  const shown = events.filter((event) => !isHeartbeat(event));
  const recording = writeRecording({ ...header, events: shown });
  console.log(JSON.stringify({ ...found, recording }));
}

async function searchSmallWorld({ moves: kinds }: Chapter): Promise<Found | undefined> {
  const shortest = await findShortest(await subject.world(), kinds);
  if (shortest === undefined) return undefined;
  const { moves, tried } = shortest;
  const among = kinds.map((kind) => `‘${kind}’`).join(', ');
  return {
    schedule: moves,
    found: `The shortest schedule has ${moves.length === 1 ? '1 move' : `${moves.length} moves`}. The search tried ${tried} schedules, shortest first, with the moves ${among}.`,
  };
}

async function searchCampaign(): Promise<Found | undefined> {
  const simulation = await simulationCalled(campaign);
  const seeds = Array.from({ length: schedulesMax }, (_unused, offset) => offset + 1);
  for (const seed of new Set([mutant.likelySeed ?? 1, ...seeds])) {
    const plan = simulation.generate(seed, mutant.where);
    if ((await simulation.run(plan)).breach === undefined) continue;
    return {
      schedule: (await simulation.shrink?.(plan)) ?? plan,
      found: `Seed ${seed} of the campaign ${campaign}${simulation.shrink === undefined ? '' : ', shrunk'}. There may be a shorter schedule.`,
    };
  }
  return undefined;
}

async function record(schedule: unknown): Promise<Recording> {
  const title = `${given === undefined ? 'Without' : 'With'} the rule: ${mutant.rule}`;
  const header = { title, command: `npm run simulate -- rules "${name}"` };
  if (chapter === undefined) return recordSchedule(await simulationCalled(campaign), schedule, header);
  const world = await subject.world();
  const recorder = new Recorder();
  await world.play(schedule as typeof world.moves, recorder, chapter.detail);
  const recording = recorder.finish({ ...header, world: 'virtual' });
  return { ...recording, events: world.abridge?.(recording.events, chapter.detail) ?? recording.events };
}
