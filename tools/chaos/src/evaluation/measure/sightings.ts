import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterView } from '@toystore/contracts';
import type { Sighting } from '../evaluation.js';

/** The poll interval. A frontend does not refresh the status that it reports more often than this. */
const everyMs = 250;
const deadlineMs = 5_000;

/** Fetches what the frontend's status page would show now: its view of the replicas, and its cache. */
export async function fetchStatus(url: string): Promise<Sighting> {
  const response = await fetch(new URL('/lab/cluster', url), { signal: AbortSignal.timeout(deadlineMs) });
  if (!response.ok) throw new Error(`GET ${url}/lab/cluster returned status ${response.status}.`);
  const { data } = (await response.json()) as { readonly data: ClusterView };
  const { hits, misses, joined, passed, entries } = data.cache;
  return {
    atMs: Date.now(),
    // The frontend's own choice of leader is not used, because it stays outdated while there are no orders.
    leader: data.replicas.find(({ answer: response, role }) => response === 'status' && role === 'leader')?.id ?? null,
    held: entries.map(({ name }) => name),
    hits,
    lookUps: hits + misses + joined + passed,
    appliedIndexes: Object.fromEntries(
      data.replicas.flatMap(({ id, appliedIndex }) => (appliedIndex === null ? [] : [[id, appliedIndex]])),
    ),
  };
}

/** Resolves when the frontend reports its first cache lookup since this call, or when `stop` is aborted. */
export async function firstLookUp(url: string, stop: AbortSignal): Promise<void> {
  const { lookUps } = await fetchStatus(url);
  while (!stop.aborted && (await fetchStatus(url)).lookUps === lookUps) await sleep(everyMs);
}

/** Polls the frontend's status until the signal fires. */
export async function pollStatus(url: string, stop: AbortSignal): Promise<readonly Sighting[]> {
  const seen: Sighting[] = [];
  while (!stop.aborted) {
    // A poll can fail on a busy machine. That loses one sample and must not end the workload.
    const sighting = await fetchStatus(url).catch(() => undefined);
    if (sighting !== undefined) seen.push(sighting);
    await sleep(everyMs);
  }
  return seen;
}
