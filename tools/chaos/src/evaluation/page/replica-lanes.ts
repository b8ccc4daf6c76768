import type { Span, TimelineRow } from '@toystore/report';
import type { Kill, Sighting } from '../evaluation.js';

export const replicaLegend = [
  { kind: 'leader', label: 'leads' },
  { kind: 'follower', label: 'follows' },
  { kind: 'gone', label: 'killed' },
  { kind: 'starting', label: 'restarts and catches up' },
];

/** Draws one lane per replica that shows when it was the leader and when it was down. */
export function replicaLanes(
  { kills, sightings }: { readonly kills: readonly Kill[]; readonly sightings: readonly Sighting[] },
  startMs: number,
): TimelineRow {
  const names = [...new Set(sightings.flatMap(({ appliedIndexes }) => Object.keys(appliedIndexes)))].sort();
  const span = (fromMs: number, toMs: number, kind: string, title: string): Span => ({
    from: Math.max(0, (fromMs - startMs) / 1_000),
    to: (toMs - startMs) / 1_000,
    kind,
    title,
  });
  return {
    kind: 'lanes',
    label: 'the order replicas',
    lanes: names.map((name) => {
      const deaths = kills.filter((kill) => kill.name === name);
      return {
        name,
        spans: [
          ...presences(name, sightings, deaths).map(({ fromMs, toMs, leads }) =>
            span(fromMs, toMs, leads ? 'leader' : 'follower', `${name} ${leads ? 'leads' : 'follows'}`),
          ),
          ...deaths.flatMap(({ killedAtMs, startedAtMs, backAtMs }) => [
            span(killedAtMs, startedAtMs, 'gone', `${name} is dead`),
            span(startedAtMs, backAtMs, 'starting', `${name} restarts and catches up`),
          ]),
        ].filter(({ to }) => to > 0),
      };
    }),
  };
}

interface Presence {
  readonly fromMs: number;
  readonly toMs: number;
  readonly leads: boolean;
}

/** A replica is assumed to keep its role from one sample to the next, unless it was killed in between. */
function presences(name: string, sightings: readonly Sighting[], deaths: readonly Kill[]): readonly Presence[] {
  const found: Presence[] = [];
  for (const [at, { atMs, leader }] of sightings.entries()) {
    const next = sightings[at + 1]?.atMs;
    if (next === undefined || deaths.some(({ killedAtMs, backAtMs }) => atMs >= killedAtMs && atMs < backAtMs))
      continue;
    const toMs = Math.min(next, ...deaths.map(({ killedAtMs }) => (killedAtMs > atMs ? killedAtMs : next)));
    const last = found.at(-1);
    const leads = leader === name;
    if (last?.toMs === atMs && last.leads === leads) found.splice(-1, 1, { ...last, toMs });
    else found.push({ fromMs: atMs, toMs, leads });
  }
  return found;
}
