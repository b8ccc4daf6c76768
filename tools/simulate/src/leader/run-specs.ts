import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import type { Command } from 'commander';
import type { Recorder } from '../recording/recorder.js';
import {
  deliverRecording,
  recorderFor,
  type RecordingOptions,
  withRecordingOptions,
} from '../recording/recording-options.js';
import type { Catch } from '../campaign/campaign.js';
import type { Mutant } from '../mutants/mutant.js';
import { plant } from '../mutants/plant.js';
import { inWorkspace } from '../workspace.js';
import { leaderMutants } from './mutants/leader-mutants.js';

/** The time limit per spec file. A run that hangs is inconclusive. */
const specMsMax = 180_000;

interface JestResult {
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly { status: string; fullName: string; failureMessages: readonly string[] }[];
  }[];
}

interface SpecRun {
  readonly passed: readonly string[];
  /** The first test that failed. */
  readonly failed: { readonly scenario: string; readonly detail: string } | undefined;
}

export function defineLeader(command: Command): Command {
  return withRecordingOptions(command).action(async (options: RecordingOptions) => {
    const recorder = recorderFor(options);
    process.exitCode = (await passesUnchanged(leaderMutants, recorder)) ? 0 : 1;
    const title = 'leader: each spec runs in its own simulated world, so only the results are recorded';
    if (recorder !== undefined) await deliverRecording(recorder.finish({ title, world: 'live' }), options);
  });
}

/** Returns the tests that should detect a mutant. `where` has the form `spec, spec` or `spec › title filter`. */
export function specsOf({ where = '' }: Mutant): { readonly files: readonly string[]; readonly titles: string } {
  const [paths = '', titles = ''] = where.split(' › ');
  return { files: paths.split(', ').map((path) => inWorkspace(`libs/leader/src/${path}.spec.ts`)), titles };
}

/** Each mutant gets a new process, because a timer or socket that one leaves behind could seem to catch the next. */
export async function runMutantSpecs(mutant: Mutant): Promise<Catch | undefined> {
  const { files, titles } = specsOf(mutant);
  const preset = createRequire(import.meta.url)(inWorkspace('jest.preset.js')) as {
    transform: Record<string, unknown[]>;
  };
  const hook = inWorkspace('tools/simulate/jest-hook.mjs');
  const transform = Object.entries(preset.transform).map(([pattern, [, options]]) => [pattern, [hook, options]]);
  const flags = [
    `--transform=${JSON.stringify(Object.fromEntries(transform))}`,
    `--env=${inWorkspace('tools/workspace/jest/first-failure-environment.js')}`,
    `--testNamePattern=${RegExp.escape(titles) || '.'}`,
  ];
  const { failed } = await runSpecs(files, flags, plant(mutant));
  return failed && { ...failed, promise: mutant.breaks };
}

/** Runs the same specs on the unchanged sources, because a test that always fails would catch every mutant. */
export async function passesUnchanged(mutants: readonly Mutant[], recorder?: Recorder): Promise<boolean> {
  const { passed, failed } = await runSpecs([...new Set(mutants.flatMap((mutant) => specsOf(mutant).files))]);
  if (failed === undefined) console.log(`${passed.length} tests pass on the unchanged sources.\n`);
  else console.error(`The unchanged sources fail: ${failed.scenario}\n${failed.detail}`);
  for (const title of passed) recorder?.note(`Holds: ${title}`);
  if (failed !== undefined) recorder?.broken(failed.scenario, failed.detail);
  return failed === undefined;
}

/** Rejects if the run is inconclusive, because the specs failed to load or did not finish. */
async function runSpecs(files: readonly string[], flags: readonly string[] = [], planted = {}): Promise<SpecRun> {
  const folder = await mkdtemp(join(tmpdir(), 'leader-specs-'));
  const output = join(folder, 'result.json');
  const jest = [
    ...['--experimental-vm-modules', '--no-warnings', inWorkspace('node_modules/jest/bin/jest.js'), ...flags],
    ...['--runInBand', '--forceExit', '--silent', '--json', `--outputFile=${output}`, '--reporters=default'],
    ...['--runTestsByPath', ...files],
  ];
  // This process may itself be a Jest worker, and the child process must not inherit its JEST_WORKER_ID.
  const { JEST_WORKER_ID: _worker, ...env } = process.env;
  const timeout = specMsMax * files.length;
  const result: { readonly killed?: boolean; readonly stderr: string } = await promisify(execFile)(
    process.execPath,
    jest,
    {
      cwd: inWorkspace('libs/leader'),
      env: { ...env, ...planted },
      timeout,
      killSignal: 'SIGKILL',
      maxBuffer: 64 * 1024 * 1024,
    },
  ).catch((error: typeof result) => error);
  const written = await readFile(output, 'utf8').catch(() => undefined);
  await rm(folder, { recursive: true, force: true });
  if (written !== undefined) return judge(JSON.parse(written) as JestResult);
  throw new Error(
    result.killed === true ? `did not finish within ${timeout} ms` : `no result: ${result.stderr.slice(-2000)}`,
  );
}

function judge({ testResults }: JestResult): SpecRun {
  const run = testResults
    .toSorted((one, other) => one.name.localeCompare(other.name))
    .flatMap(({ name, message, assertionResults }) => {
      // A mutant that fails to load does not count as caught, because nothing was tested.
      if (assertionResults.length === 0) throw new Error(message);
      const spec = name.slice(name.lastIndexOf('/src/') + 5).replace('.spec.ts', '');
      return assertionResults.map((result) => ({ ...result, scenario: `${spec} › ${result.fullName}` }));
    })
    .filter(({ status }) => status === 'passed' || status === 'failed');
  if (run.length === 0) throw new Error('no test has such a title');
  const failed = run.find(({ status }) => status === 'failed');
  const [detail = ''] = stripVTControlCharacters(failed?.failureMessages[0] ?? '').split('\n    at ');
  const passed = run.filter(({ status }) => status === 'passed').map(({ scenario }) => scenario);
  return { passed, failed: failed && { scenario: failed.scenario, detail } };
}
