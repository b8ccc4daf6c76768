import {
  describeFailedRequest,
  type FleetReport,
  gradedRequirements,
  hitRate,
  type LatencySummary,
  type RequirementResult,
  type RunReport,
  sampleRule,
  shownPercentile,
  sweepWarning,
  tooFewSamples,
  verdict,
} from '@toystore/report';
import { printable } from './printable.js';

const problemsShownMax = 5;
const failuresShownMax = 10;
const tooFewMark = '*';

/**
 * Formats the load test report as text: one table row per order probability, followed by the problems, the failed
 * requests, the checked requirements and the verdict.
 */
export function reportText(report: FleetReport): string {
  const hasHitRates = report.runs.some(({ cache }) => cache !== undefined);
  const head = [
    'prob',
    ...(hasHitRates ? ['hit rate'] : []),
    'queries',
    'p50',
    'p95',
    'p99',
    'max ms',
    'orders',
    'p50',
    'p95',
    'p99',
    'max ms',
    'sold out',
    'refused',
    'failed',
    'open',
    'retries',
    'wrong',
  ];
  const rows = report.runs.map((run) => [
    String(run.prob),
    ...(hasHitRates ? [hitRate(run)] : []),
    ...latencyCells(run.latency.query),
    String(run.orders.placed),
    ...latencyCells(run.latency.order).slice(1),
    String(run.orders.soldOut),
    String(run.orders.refused),
    String(run.orders.failed),
    String(run.orders.unresolved + (run.orders.unknown ?? 0)),
    String(run.retries),
    String(run.mismatches.length + run.wrongAnswers.length),
  ]);
  const { runs, failedRequests = [] } = report;
  const lookups = runs.flatMap(({ prob, latency: { lookup } }) =>
    lookup === undefined || lookup.count === 0 ? [] : [[String(prob), ...latencyCells(lookup)]],
  );
  const warning = sweepWarning(report);
  const problems = [
    ...runs.flatMap(({ mismatches }) => mismatches.map(({ client, detail }) => `  ${client}: ${detail}`)),
    // `failedRequests` already includes the invalid responses, so they are listed here only if it is empty.
    ...(failedRequests.length > 0 ? [] : runs.flatMap(invalidResponseLines)),
  ];
  const failures = failedRequests.map((failure) =>
    describeFailedRequest(failure).map((line, at) => `${at === 0 ? '  ' : '    '}${line}`),
  );
  return [
    ...alignColumns([head, ...rows]),
    ...(lookups.length > 0
      ? ['', ...alignColumns([['prob', 'lookups', 'p50', 'p95', 'p99', 'max ms'], ...lookups])]
      : []),
    ...([...rows, ...lookups].flat().includes(tooFewMark) ? [`${tooFewMark} Too few samples. ${sampleRule}`] : []),
    ...(warning === undefined ? [] : [warning]),
    ...firstOf(problems, problemsShownMax),
    ...runs.flatMap(unresolvedLines),
    ...(failures.length > 0 ? ['', 'Failed requests, the earliest first:'] : []),
    ...firstOf(failures, failuresShownMax).flat(),
    ...requirementLines(report),
    `${verdict(report)} ${provenance(report)}`,
  ]
    .map(printable)
    .join('\n');
}

function firstOf<T>(items: readonly T[], countMax: number): readonly (T | string)[] {
  if (items.length <= countMax) return items;
  return [...items.slice(0, countMax), `  … and ${items.length - countMax} more (use --json to list all)`];
}

const statusLabels: Readonly<Record<RequirementResult['status'], string>> = {
  passed: 'passed',
  failed: 'FAILED',
  'not-checked': 'not checked',
};

function requirementLines({ requirements, idempotencyKeys }: FleetReport): readonly string[] {
  if (requirements === undefined) return [];
  const indent = ' '.repeat(13);
  return [
    '',
    ...gradedRequirements(requirements).flatMap(({ status, title, detail, examples }) => [
      `${statusLabels[status].padEnd(indent.length)}${title}`,
      `${indent}${detail}`,
      ...examples.map((example) => `${indent}- ${example}`),
    ]),
    '',
    ...(idempotencyKeys === false
      ? [
          'The client assumed that the store has no idempotency keys, and never resent an order with an unknown outcome.',
        ]
      : []),
  ];
}

function latencyCells(latency: LatencySummary): readonly string[] {
  const figures = [...([50, 95, 99] as const).map((percentile) => shownPercentile(latency, percentile)), latency.maxMs];
  const cells = figures.map((ms) => (ms === tooFewSamples ? tooFewMark : (ms?.toFixed(1) ?? '–')));
  return [String(latency.count), ...cells];
}

function invalidResponseLines({ wrongAnswers }: RunReport): readonly string[] {
  return wrongAnswers.map((detail) => `  invalid response: ${detail}`);
}

function unresolvedLines({ orders }: RunReport): readonly string[] {
  return orders.unresolved > 0
    ? [`  ${orders.unresolved} orders have no outcome yet; run again with the same --out to resolve them`]
    : [];
}

function provenance({ seed, out }: FleetReport): string {
  return `Seed ${seed}.${out === null ? '' : ` Records: ${out}.`}`;
}

function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join('  '));
}
