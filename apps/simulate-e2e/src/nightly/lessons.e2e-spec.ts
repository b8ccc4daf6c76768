import { describeEvent, readRecording, type RecordedEvent } from '@toystore/demo/recording';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { lecture } from '@toystore/teach/lessons/lecture';
import { findLesson } from '@toystore/teach/lessons/lessons';

const limitMs = 300_000;
/** The maximum number of events in a Raft lesson's recording, so that a student can still follow it. */
const eventsMax = 130;

/** Messages that are recorded as lost in a run without faults, because the recording ended before they arrived. */
function unexplainedLosses(events: readonly RecordedEvent[]): readonly RecordedEvent[] {
  const hasFault = events.some(({ kind }) => kind === 'cut' || kind === 'process');
  return hasFault ? [] : events.filter((event) => event.kind === 'message' && event.heardMs === null);
}

describe('a Raft lesson, which replays one schedule with and without a safety rule', () => {
  it.each(lecture.flatMap(({ chapters }) => chapters))(
    'shows the bug $bug violating $harm in a short schedule that passes without the bug',
    async ({ bug, harm, detail }) => {
      const { withoutRule, withRule } = await findLesson(bug);

      const runs = [withoutRule, withRule].map(readRecording);
      const events = runs.map(({ recording }) => recording?.events ?? []);
      expect(runs.flatMap(({ problems }) => problems)).toEqual([]);
      expect(events.map((run) => run.filter(({ kind }) => kind === 'broken'))).toMatchObject([[{ promise: harm }], []]);
      expect(Math.max(...events.map(({ length }) => length))).toBeLessThanOrEqual(eventsMax);
      expect(events.flat().map(describeEvent).join('\n')).not.toMatch(/PreVote|pre-candidate|Could I win/);
      const values = events
        .flat()
        .flatMap((event) =>
          event.kind === 'entries' ? event.terms.map((_term, offset) => event.values?.[offset]) : [],
        );
      if (detail === undefined) expect(values.filter((value) => !value?.startsWith('x='))).toEqual([]);
      expect(unexplainedLosses(events[0] ?? [])).toEqual([]);
    },
    limitMs,
  );

  it(
    'is derived by shrinking a failing random schedule if no schedule was prepared for the injected bug',
    async () => {
      const { output, exitCode } = await runTool(['rules', 'vote-asked-before-durable']);

      expect(exitCode).toBe(0);
      expect(output).toMatch(/shrunk.*WITHOUT THE RULE +│ WITH THE RULE.*Broken: Persisted Before Sent/s);
    },
    limitMs,
  );
});
