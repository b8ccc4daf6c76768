import { type Figure, milliseconds, sampleRule, shownPercentile, tooFewSamples } from '@toystore/report';
import type { Evaluation } from '../evaluation.js';
import { loadWarning } from '../load-warning.js';

const tooFew = 'too few';
const columnWidth = 19;

export function summary({ verdict, calm, disturbed, seed, machine }: Evaluation): string {
  const warning = loadWarning(machine);
  const rows = calm.map(({ prob, withCache, withoutCache }) =>
    [
      `  ${String(prob).padEnd(4)}`,
      ...[withCache.latency.query, withoutCache.latency.query, withCache.latency.order, withoutCache.latency.order].map(
        (latency) =>
          `${figure(shownPercentile(latency, 50))} / ${figure(shownPercentile(latency, 99))}`.padStart(columnWidth),
      ),
    ].join(''),
  );
  const kills = disturbed.kills.map(
    ({ name, wasLeader, withoutOrdersMs }) =>
      `  ${name}${wasLeader ? ', the leader,' : ''} killed: ${withoutOrdersMs === null ? 'no orders at that time' : `${withoutOrdersMs} ms without orders`}`,
  );
  return [
    ...(warning === undefined ? [] : [warning]),
    ...(rows.length > 0
      ? [
          'Latencies in ms, p50 / p99, by the share of queries that are followed by an order:',
          `      ${['query, cached', 'not cached', 'order, cached', 'not cached'].map((head) => head.padStart(columnWidth)).join('')}`,
          ...rows,
          ...(rows.some((row) => row.includes(tooFew)) ? [`Some figures have ${tooFewSamples}. ${sampleRule}`] : []),
        ]
      : []),
    ...kills,
    `${verdict} Seed ${seed}.`,
  ].join('\n');
}

function figure(ms: Figure): string {
  return ms === tooFewSamples ? tooFew : milliseconds(ms);
}
