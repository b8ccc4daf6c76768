import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { readRecording, type RecordedEvent } from '@toystore/demo/recording';
import { campaigns } from '@toystore/simulate/campaigns';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { inWorkspace } from '@toystore/simulate/workspace';
import { Recorder } from '@toystore/simulate/recording/recorder';

const folder = mkdtempSync(join(tmpdir(), 'recordings-'));
const file = join(folder, 'run.jsonl');
const limitMs = 300_000;
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function recorded(...args: readonly string[]): Promise<readonly RecordedEvent[]> {
  expect(await runTool([...args, '--record', file])).toMatchObject({ exitCode: 0 });
  const { recording, problems } = readRecording(readFileSync(file, 'utf8'));
  expect(problems).toEqual([]);
  return recording?.events ?? [];
}

describe('a simulation that runs with an event recorder', () => {
  it.each(campaigns.flatMap(({ name, simulation }) => (simulation ? [{ name, load: simulation }] : [])))(
    'has the same outcome as without the recorder, and its messages are recorded (simulation: $name)',
    async ({ load }) => {
      const simulation = await load();
      const plan = simulation.generate(3);
      const recorder = new Recorder();

      const outcomes = [await simulation.run(plan), await simulation.run(plan, { recorder })];

      expect(outcomes[1]).toEqual(outcomes[0]);
      expect(recorder.finish({ title: '', world: 'virtual' }).events.map(({ kind }) => kind)).toContain('message');
    },
    limitMs,
  );
});

describe('the --record and --watch options of the simulate command', () => {
  it(
    'record the failing simulation run to a file that "simulate play" can print, even if the file is truncated',
    async () => {
      await recorded('raft', '--without', 'vote-sent-before-durable', '--schedules', '3', '--failures', folder);

      const whole = await runTool(['play', file]);
      writeFileSync(file, readFileSync(file, 'utf8').slice(0, 900));
      const cut = await runTool(['play', file]);

      expect(whole).toMatchObject({ exitCode: 1, output: expect.stringContaining('Broken: Persisted Before Sent') });
      expect(cut).toMatchObject({
        exitCode: 2,
        output: expect.stringContaining('r1 is follower'),
        errorOutput: expect.stringContaining('is truncated'),
      });
    },
    limitMs,
  );

  it(
    'record the messages, roles and commits of a chaos run with real processes',
    async () => {
      const events = await recorded(
        'chaos',
        '--seconds',
        '6',
        '--shoppers',
        '2',
        '--victims',
        'leader',
        '--gap-ms',
        '1000',
      );

      expect(events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['message', 'role', 'entries', 'commit']));
    },
    limitMs,
  );

  it(
    'reject an unwritable --record path before anything runs',
    async () => {
      expect(await runTool(['raft', '--record', folder])).toMatchObject({
        exitCode: 2,
        output: '',
        errorOutput: expect.stringContaining('is a folder'),
      });
    },
    limitMs,
  );

  it(
    'serve the recording over HTTP with --watch until the command is interrupted',
    async () => {
      const args = [inWorkspace('tools/simulate/dist/main.js'), 'raft', '--replay', '3', '--watch'];
      const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'], timeout: limitMs });
      const ended = once(child, 'exit');

      let text = '';
      for await (const line of createInterface(child.stderr)) {
        const url = /^Watch it at (\S+)/.exec(line)?.[1];
        if (url !== undefined)
          text = await fetch(new URL('recorded', url))
            .then((response) => response.text())
            .finally(() => child.kill('SIGINT'));
      }

      expect(readRecording(text)).toMatchObject({ recording: { title: 'raft, seed 3' }, problems: [] });
      expect(await ended).toEqual([0, null]);
    },
    limitMs,
  );
});
