import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { Lesson } from '../recording/index.js';
import { Lessons } from './lessons.js';
import { simulatorRules } from './simulator-rules.js';

describe('Lessons, which searches for example runs that show why a Raft rule is needed', () => {
  it('runs one search at a time, and caches each result', async () => {
    const searched: string[] = [];
    const lesson = async (name: string) => ({ found: `search ${searched.push(name)}` }) as Lesson;
    const lessons = new Lessons({ list: async () => [], lesson });

    expect(['a', 'a', 'b'].map((name) => lessons.ask(name).kind)).toEqual(['searching', 'searching', 'searching']);
    await turn();

    expect(lessons.ask('a')).toEqual({ kind: 'lesson', lesson: { found: 'search 1' } });
    expect(searched).toEqual(['a']);
  });

  it('reports a failure when the simulator is not installed, and retries on the next request', async () => {
    const lessons = new Lessons(simulatorRules(new URL('no-simulator.js', import.meta.url)));

    lessons.ask(undefined);
    await turn();

    expect(lessons.ask(undefined)).toEqual({ kind: 'failed', why: expect.stringContaining('In a clone') });
    expect(lessons.ask(undefined)).toEqual({ kind: 'searching' });
  });
});
