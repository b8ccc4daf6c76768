import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { readRecording } from '@toystore/demo/recording';
import { example, manual, solutions, starterWith, verdicts, type Change } from '@toystore/teach/testing/exercise';
import { runTool, type Finished } from '@toystore/simulate/testing/run-tool';

jest.setTimeout(300_000);
const folder = mkdtempSync(join(tmpdir(), 'own raft '));
afterAll(() => rmSync(folder, { recursive: true }));

function judge(changes: readonly Change[], ...flags: string[]): Promise<Finished> {
  writeFileSync(join(folder, 'raft.ts'), starterWith(changes));
  return runTool(['own-raft', join(folder, 'raft.ts'), '--hang-seconds', '100', ...flags]);
}

describe('the write-your-own-Raft exercise (simulate own-raft)', () => {
  it('gives the unchanged starter code the verdict that the manual prints, and records the failing run', async () => {
    const file = join(folder, 'run.jsonl');

    const { exitCode, output } = await judge([], '--record', file);

    const { recording, problems } = readRecording(readFileSync(file, 'utf8'));
    for (const part of example('starter-verdict').split('…\n')) expect(output).toContain(part);
    expect([exitCode, problems]).toEqual([1, []]);
    expect(recording?.events.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(['message', 'vote', 'role', 'entries', 'commit', 'broken']),
    );
  });

  it.each([1, 2])(
    'names the Raft rule that a partly completed solution still violates (fixes applied: %i)',
    async (done) => {
      const directed = await judge(solutions.slice(0, done), '--stage', 'scenarios');
      const random = await judge(solutions.slice(0, done), '--stage', 'replication', '--schedules', '20');

      for (const { output } of [directed, random]) expect(output).toContain(`Your Raft broke "${verdicts[done]}"`);
      for (const { output } of [directed, random]) expect(output).toMatch(/r\d → r\d: \w+ \{ term: \d+, \w+: /);
    },
  );

  it('passes the complete solution, even if it is split into several files', async () => {
    writeFileSync(join(folder, 'limits.ts'), 'export enum Limit { Entries = 32 }');

    const { exitCode, output } = await judge(
      [...solutions, ['= 32;', "= Limit.Entries; import { Limit } from './limits.js';"]],
      '--schedules',
      '50',
    );

    expect(output).toContain('Score: 56 of 56\nNot run: 150 of the 200 schedules of stage elections, 150 of');
    expect(output).toContain('Your Raft passed the tests that ran');
    expect(exitCode).toBe(0);
  });
});

describe('the grading results of the write-your-own-Raft exercise', () => {
  it('include a score and every scenario, as JSON and as JUnit XML with error messages escaped', async () => {
    const file = join(folder, 'results.xml');
    const thrower: Change = [
      'if (voteGranted) {',
      `if (!voteGranted) throw new Error('</failure>\\0 & "'); if (voteGranted) {`,
    ];

    const { output, exitCode } = await judge(
      [...solutions, thrower],
      '--stage',
      'scenarios',
      '--json',
      '--junit',
      file,
    );

    const { score, scenarios, mostSpecific, notRun } = JSON.parse(output);
    const passed = scenarios.filter(({ result }: { result: string }) => result === 'passed').length;
    const xml = readFileSync(file, 'utf8');
    expect([exitCode, score, mostSpecific.scenario]).toEqual([
      1,
      { passed, total: scenarios.length },
      'one-vote-per-term',
    ]);
    expect([xml.split('<testcase ').length - 1, xml.split('</failure>').length - 1]).toEqual([
      score.total + 3,
      score.total - passed,
    ]);
    expect(notRun).toEqual({ scenarios: [], stages: ['calm', 'elections', 'replication'], schedules: {} });
    expect([...xml.matchAll(/name="(\w+)"><skipped /g)].map(([, name]) => name)).toEqual(notRun.stages);
    expect(xml).toContain('&#60;/failure&#62;  &#38; &#34;');
  });

  it('have a score of 0 out of the usual total for a file that does not compile', async () => {
    const { output } = await judge([['class Server', 'const = 1; class Server']], '--json');

    expect(JSON.parse(output)).toMatchObject({ score: { passed: 0, total: 56 }, mostSpecific: { promise: 'Loads' } });
    expect(manual).toContain('of 56');
  });
});

describe("the grader, given a student's Raft that hangs or crashes its process", () => {
  // prettier-ignore
  it.each([
    ['hangs', 'for (;;);', /"No Hang"[^]*hung for 2 s in /, ['--hang-seconds', '2']],
    ['fills the heap', 'for (const all = []; ; ) all.push(new Array(1e5).fill(1));', /more than 300 MB in r\d\.receive/, ['--memory-mb', '300']],
    ['fills buffers', 'const all = []; for (;;) if (all.length < 400) all.push(Buffer.alloc(1e6, 1));', /more than 300 MB/, ['--memory-mb', '300']],
    ['exits', 'process.exit(7);', /exit code 7 in r\d\.receive/, []],
    ['is killed', "process.kill(process.pid, 'SIGKILL');", /process died \(SIGKILL\)/, []],
  ])('reports that the program %s, and continues with the next simulation run', async (_harm, code, verdict, flags) => {
    const place = 'const isFree';

    const { exitCode, output } = await judge([[place, `${code} ${place}`]], '--stage', 'calm', ...flags);

    expect(output).toMatch(/FAILED +2 of/);
    expect(output).toMatch(verdict);
    expect(exitCode).toBe(1);
  });
});

it('simulate own-raft exits with code 2 for a file that does not exist', async () => {
  const { exitCode, text } = await runTool(['own-raft', join(folder, 'gone.ts')]);

  expect([exitCode, text]).toEqual([2, expect.stringContaining('There is no file')]);
});
