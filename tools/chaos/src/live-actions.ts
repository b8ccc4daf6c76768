import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Interrupts } from '@toystore/service/interrupts';
import type { Recording } from '@toystore/demo/recording';
import { deliverRecording, recorderFor, type RecordingOptions } from '@toystore/simulate/recording/recording-options';
import type { Catch } from '@toystore/simulate/campaign/campaign';
import type { Mutant } from '@toystore/simulate/mutants/mutant';
import { runChaos } from './chaos-run.js';
import type { EngineName } from './faults/engine-server.js';
import type { Victim } from './faults/fault-plan.js';
import { coherenceLines, shoppingLines } from './report-lines.js';
import { runCoherence } from './coherence/coherence-run.js';

export interface ShoppingArguments extends RecordingOptions {
  readonly seconds: number;
  readonly shoppers: number;
  readonly frontends: number;
  readonly catalogs: number;
  readonly engine: EngineName;
  readonly runs: number;
  readonly seed: number;
  readonly victims: readonly Victim[];
  readonly gapMs: number;
  readonly pausePercent: number;
  readonly cutPercent: number;
  readonly sufferPercent: number;
  readonly keep?: boolean;
  readonly json?: boolean;
}

export interface CoherenceArguments extends RecordingOptions {
  readonly readers: number;
  readonly frontends: number;
  readonly catalogs: number;
  readonly reads: number;
  readonly secondsMax: number;
  readonly seed: number;
  readonly gapMs: number;
  /** The name of a deliberate bug to inject, which the run is expected to detect. */
  readonly without?: string;
  readonly keep?: boolean;
  readonly json?: boolean;
}

const progressEveryMs = 15_000;

export async function shopping(options: ShoppingArguments): Promise<void> {
  const { seconds, shoppers, frontends, catalogs, engine, victims, gapMs, pausePercent, cutPercent, sufferPercent } =
    options;
  const interrupts = new Interrupts({
    onFirst: () =>
      console.error('Ordering has stopped, and the verdict follows. Press Ctrl-C again to exit without it.'),
  });
  let recording: Recording | undefined;
  let hasFailed = false;
  for (let run = 0; run < options.runs && !interrupts.signal.aborted; run++) {
    const seed = options.seed + run;
    const recorder = hasFailed ? undefined : recorderFor(options);
    const progress = progressLines();
    await inDataDir({ ...options, seed }, async (dataDir) => {
      const report = await runChaos({
        ...options,
        seed,
        meanGapMs: gapMs,
        pauseShare: pausePercent / 100,
        cutShare: cutPercent / 100,
        sufferShare: sufferPercent / 100,
        dataDir,
        recorder,
        signal: interrupts.signal,
        onProgress: (soFar) => progress(`${soFar.seconds} of ${seconds} s: ${soFar.acknowledged} orders acknowledged`),
      });
      print(report, shoppingLines(report), options);
      const again =
        `npm run chaos -- --seed ${seed} --seconds ${seconds} --shoppers ${shoppers} --frontends ${frontends} --catalogs ${catalogs} --engine ${engine} --victims ${victims.join(',')} ` +
        `--gap-ms ${gapMs} --pause-percent ${pausePercent} --cut-percent ${cutPercent} --suffer-percent ${sufferPercent}`;
      if (recorder !== undefined && (run === 0 || !report.ok))
        recording = recorder.finish({ title: `chaos, seed ${seed}`, world: 'live', command: again });
      hasFailed ||= !report.ok;
      return { ok: report.ok, again };
    });
  }
  if (recording !== undefined) await deliverRecording(recording, options);
}

export async function coherence(options: CoherenceArguments): Promise<void> {
  const { readers, frontends, catalogs, reads, seed, gapMs, without } = options;
  const progress = progressLines();
  const recorder = recorderFor(options);
  await inDataDir(options, async (dataDir) => {
    const onProgress = (checked: number): void => progress(`${checked} of ${reads} reads checked`);
    const report = await runCoherence({ ...options, meanGapMs: gapMs, dataDir, onProgress, recorder });
    print(report, coherenceLines(report), options);
    const again = `npm run chaos -- coherence --seed ${seed} --readers ${readers} --frontends ${frontends} --catalogs ${catalogs} --reads ${reads} --gap-ms ${gapMs}`;
    if (without === undefined) return { ok: report.ok, again };
    // The injected bug counts as detected only if a read was stale. Other violations do not count.
    const found = report.stale > 0;
    const log = options.json === true ? console.error : console.log;
    log(`  without ${without}: ${found ? 'found' : 'NOT FOUND'}, ${report.stale} of ${report.checked} reads wrong`);
    return { ok: found, again: `${again} --without ${without}` };
  });
  const title = `coherence, seed ${seed}${without === undefined ? '' : `, without ${without}`}`;
  if (recorder !== undefined) await deliverRecording(recorder.finish({ title, world: 'live' }), options);
}

/** Runs the toy store with an injected bug, and reads from it until a response is stale. */
export async function runMutantWithReaders({ name: without, breaks }: Mutant): Promise<Catch | undefined> {
  const dataDir = await mkdtemp(join(tmpdir(), 'toystore-mutant-'));
  const found = new AbortController();
  const { stale, violations } = await runCoherence({
    readers: 12,
    frontends: 3,
    // Some bugs need a long partition, which a fast machine would not reach within a fixed number of reads.
    reads: Infinity,
    secondsMax: 600,
    seed: 1,
    meanGapMs: 4000,
    dataDir,
    without,
    signal: found.signal,
    onProgress: (_checked, wrong) => wrong > 0 && found.abort(),
  }).finally(() => rm(dataDir, { recursive: true, force: true }));
  return stale === 0
    ? undefined
    : { promise: breaks, detail: violations[0] ?? '', scenario: 'readers of a live store' };
}

function progressLines(): (line: string) => void {
  let lastLoggedMs: number | undefined;
  return (line) => {
    if (performance.now() - (lastLoggedMs ??= performance.now()) < progressEveryMs) return;
    lastLoggedMs = performance.now();
    console.error(line);
  };
}

function print(report: unknown, lines: readonly string[], { json }: { readonly json?: boolean }): void {
  console.log(json === true ? JSON.stringify(report) : lines.join('\n'));
}

/** If the run finds a violation, keeps its data folder and prints the command that repeats it. */
async function inDataDir(
  { seed, keep, json }: { readonly seed: number; readonly keep?: boolean; readonly json?: boolean },
  run: (dataDir: string) => Promise<{ ok: boolean; again: string }>,
): Promise<void> {
  const dataDir = await mkdtemp(join(tmpdir(), `toystore-chaos-${seed}-`));
  const { ok, again } = await run(dataDir);
  const log = json === true ? console.error : console.log;
  if (!ok) {
    process.exitCode = 1;
    log(`  The data and logs are in ${dataDir}. To repeat the run: ${again}`);
  } else if (keep === true) log(`  The data and logs are in ${dataDir}.`);
  else await rm(dataDir, { recursive: true, force: true });
}
