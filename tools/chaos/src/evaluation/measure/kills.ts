import { lengthOf, type RunReport } from '@toystore/report';
import type { Outage } from '../../faults/outage.js';
import type { Kill, Sighting } from '../evaluation.js';

/** Describes the effect of killing a replica, as the shoppers and the frontend observed it. */
export function describeKill(
  { fault, names, fromMs, untilMs }: Outage,
  { runs, sightings }: { readonly runs: readonly RunReport[]; readonly sightings: readonly Sighting[] },
): Kill {
  const [name = ''] = names;
  const killedAtMs = Math.round(performance.timeOrigin + fromMs);
  const backAtMs = Math.round(performance.timeOrigin + untilMs);
  const isMeanwhile = (from: number, to: number): boolean => from < backAtMs && to > killedAtMs;
  const pauses = runs.flatMap(({ course }) => course.pauses).filter(({ fromMs, toMs }) => isMeanwhile(fromMs, toMs));
  const slices = runs
    .flatMap(({ course: { startedAtMs, sliceMs, slices } }) =>
      slices.map((slice, at) => ({ ...slice, fromMs: startedAtMs + at * sliceMs, sliceMs })),
    )
    .filter(({ fromMs, sliceMs, orders }) => orders > 0 && isMeanwhile(fromMs, fromMs + sliceMs));
  return {
    name,
    wasLeader: fault.victim === 'leader',
    killedAtMs,
    startedAtMs: Math.min(killedAtMs + fault.downMs, backAtMs),
    backAtMs,
    withoutOrdersMs: pauses.length === 0 ? null : Math.max(...pauses.map(lengthOf)),
    slowestOrderMs: slices.length === 0 ? null : Math.max(...slices.map(({ slowestOrderMs }) => slowestOrderMs)),
    missedEntries: missedEntries(sightings, { name, killedAtMs, backAtMs }),
  };
}

/** Returns by how many applied entries a killed replica was behind the others when it came back. */
function missedEntries(
  sightings: readonly Sighting[],
  { name, killedAtMs, backAtMs }: Pick<Kill, 'name' | 'killedAtMs' | 'backAtMs'>,
): number | null {
  const before = sightings.findLast(({ atMs, appliedIndexes }) => atMs <= killedAtMs && name in appliedIndexes);
  const after = sightings.findLast(({ atMs }) => atMs <= backAtMs);
  if (before === undefined || after === undefined) return null;
  const others = Object.entries(after.appliedIndexes).filter(([id]) => id !== name);
  if (others.length === 0) return null;
  return Math.max(0, Math.max(...others.map(([, index]) => index)) - (before.appliedIndexes[name] ?? 0));
}
