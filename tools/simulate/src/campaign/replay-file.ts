import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../command-line/usage-error.js';
import type { Outcome, Simulation } from './campaign.js';

/** A failing schedule that can be replayed without the plan generator. */
export interface ReplayFile {
  /** The name of the campaign. */
  readonly of: string;
  readonly plan: unknown;
  /** If a replay has a different digest, the code or the simulator has changed since the file was written. */
  readonly digest: unknown;
}

/** Writes the plan, with the failure, the faults and the messages for human readers. @returns the path of the file */
export async function writeReplayFile<Plan>(
  folder: string,
  simulation: Simulation<Plan>,
  { of, seed, plan, outcome }: { of: string; seed: number; plan: Plan; outcome: Outcome },
): Promise<string> {
  const { breach: failure, digest, sequence } = outcome;
  const { name, fields } = simulation.format?.file(plan, outcome) ?? {
    name: `${of}-${seed}`,
    fields: { failure, digest },
  };
  const file = { version: 1, of, ...fields, plan, sequence, script: simulation.describe?.(plan) };
  const path = join(folder, `${name}.json`);
  await mkdir(folder, { recursive: true });
  await writeFile(path, `${JSON.stringify(file, undefined, 1)}\n`);
  return path;
}

/** @param campaign the campaign that the file must belong to. By default, any is accepted. @throws UsageError */
export async function readReplayFile(path: string, campaign?: string): Promise<ReplayFile> {
  const rejection = (why: string): UsageError =>
    new UsageError(
      `${path} is not a schedule written by \`simulate${campaign ? ` ${campaign}` : ''}\`: ${why}. Nothing was run.`,
    );
  const file = await readFile(path, 'utf8')
    .then((text) => (JSON.parse(text) ?? {}) as Record<string, unknown>)
    .catch((error: Error) => Promise.reject(rejection(error.message)));
  // Files from earlier releases of the `raft` campaign have no campaign name.
  const { version, of = 'raft', plan, digest, hash, traceDigest } = file;
  if (plan === undefined) throw rejection('it has no plan');
  if (version !== 1) throw rejection(`its format is ${String(version)}, and only 1 is known`);
  if (campaign !== undefined && of !== campaign)
    throw rejection(`it belongs to the campaign ${String(of)}; run it with \`simulate replay\``);
  return { of: String(of), plan, digest: digest ?? hash ?? traceDigest };
}
