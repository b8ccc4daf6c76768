import {
  type Figure,
  type LatencySummary,
  milliseconds,
  sampleRule,
  shownPercentile,
  tooFewSamples,
} from '@toystore/report';
import { cacheConclusion, killConclusion } from '../conclusions.js';
import type { Evaluation } from '../evaluation.js';
import { loadWarning } from '../load-warning.js';

const tooFew = 'too few';
const columnWidth = 18;
const kinds = ['query', 'order', 'lookup'] as const;

export function summary(evaluation: Evaluation): string {
  const { verdict, calm, disturbed, seed, machine } = evaluation;
  const warning = loadWarning(machine);
  const heads = kinds.flatMap((kind) => [`${kind}, cached`, 'not cached']);
  const rows = calm.map(({ prob, withCache, withoutCache }) =>
    [
      `  ${String(prob).padEnd(4)}`,
      ...kinds
        .flatMap((kind) => [withCache.latency[kind], withoutCache.latency[kind]])
        .map((latency) => cell(latency).padStart(columnWidth)),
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
          `      ${heads.map((head) => head.padStart(columnWidth)).join('')}`,
          ...rows,
          ...(rows.some((row) => row.includes(tooFew)) ? [`Some figures have ${tooFewSamples}. ${sampleRule}`] : []),
        ]
      : []),
    ...kills,
    cacheConclusion(evaluation),
    killConclusion(evaluation),
    `${verdict} Seed ${seed}.`,
  ].join('\n');
}

function cell(latency: LatencySummary | undefined): string {
  if (latency === undefined) return figure(null);
  return `${figure(shownPercentile(latency, 50))} / ${figure(shownPercentile(latency, 99))}`;
}

function figure(ms: Figure): string {
  return ms === tooFewSamples ? tooFew : milliseconds(ms);
}
