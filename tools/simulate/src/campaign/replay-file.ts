import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../command-line/usage-error.js';
import type { Outcome, Simulation } from './campaign.js';

/** A failed simulation run. It contains the whole plan, so a replay need not generate the plan from a seed. */
export interface ReplayFile {
  /** The name of the simulation that wrote the file, such as `raft`. */
  readonly of: string;
  readonly plan: unknown;
  /**
   * A hash of the run. If a replay's hash differs, the code or the simulator has changed since the file was written.
   */
  readonly digest: unknown;
}

/** Writes a failed simulation's plan for replay, plus its failure, faults and messages. Returns the file's path. */
export async function writeReplayFile<Plan>(
  folder: string,
  simulation: Simulation<Plan>,
  { of, seed, plan, outcome }: { of: string; seed: number; plan: Plan; outcome: Outcome },
): Promise<string> {
  const { breach: failure, digest, sequence } = outcome;
  const file = { version: 1, of, failure, digest, plan, sequence, script: simulation.describe?.(plan) };
  const path = join(folder, `${of}-${seed}.json`);
  await mkdir(folder, { recursive: true });
  await writeFile(path, `${JSON.stringify(file, undefined, 1)}\n`);
  return path;
}

/** @param campaign the name of the simulation that must have written the file. Default: any. @throws UsageError */
export async function readReplayFile(path: string, campaign?: string): Promise<ReplayFile> {
  const rejection = (why: string): UsageError =>
    new UsageError(
      `${path} is not a schedule written by \`simulate${campaign ? ` ${campaign}` : ''}\`: ${why}. Nothing was run.`,
    );
  const file = await readFile(path, 'utf8')
    .then((text) => (JSON.parse(text) ?? {}) as Record<string, unknown>)
    .catch((error: Error) => Promise.reject(rejection(error.message)));
  // Files of releases up to 0.10.0 may call the digest `hash` or `traceDigest`, and the oldest ones have no `of`.
  const { version, of = 'raft', plan, digest, hash, traceDigest } = file;
  if (plan === undefined) throw rejection('it has no plan');
  if (version !== 1) throw rejection(`its format is ${String(version)}, and only 1 is known`);
  if (campaign !== undefined && of !== campaign)
    throw rejection(`it belongs to the campaign ${String(of)}; run it with \`simulate replay\``);
  return { of: String(of), plan, digest: digest ?? hash ?? traceDigest };
}
