import {
  backToBack,
  type ChartLine,
  courseParts,
  courseRows,
  type Figure,
  hasEnoughSamples,
  latencyCharts,
  latencyTable,
  legend,
  lineChart,
  markup,
  type Markup,
  milliseconds,
  page,
  problems,
  type RunReport,
  sampleRule,
  secondsOf,
  section,
  shownPercentile,
  startOf,
  table,
  type Tile,
  tiles,
  timeline,
  tooFewSamples,
} from '@toystore/report';
import { cacheConclusion, killConclusion } from '../conclusions.js';
import type { CalmPair, Evaluation, Kill } from '../evaluation.js';
import { loadWarning } from '../load-warning.js';
import { cacheRows } from './cache-lanes.js';
import { replicaLanes, replicaLegend } from './replica-lanes.js';

/** Renders the evaluation as one self-contained HTML page. */
export function evaluationPage(evaluation: Evaluation): string {
  const { ok, verdict, calm, disturbed, stores, clients } = evaluation;
  const runs = [...calm.flatMap(({ withCache, withoutCache }) => [withCache, withoutCache]), ...disturbed.runs];
  const violations = stores.flatMap(({ verify }) => verify.violations);
  const warning = loadWarning(evaluation.machine);
  const joined = withoutPauses(disturbed);
  return page({
    title: 'How the toy store behaves',
    lead: markup`${warning === undefined ? undefined : markup`<p class="verdict warning">${warning}</p>`}
<p class="verdict ${ok ? 'good' : 'bad'}">${verdict}</p>
${problems(runs)}${violations.length > 0 ? markup`<ul class="problems">${violations.map(({ subject, detail }) => markup`<li>${subject}: ${detail}</li>`)}</ul>` : undefined}
${tiles(headFigures(evaluation, runs))}
<p><strong>How much does the cache help?</strong> ${cacheConclusion(evaluation)}</p>
<p><strong>Did shoppers notice the kills?</strong> ${killConclusion(evaluation)}</p>
<p>${clients} shoppers query toys and order some of them. The share of their queries that are followed by an order goes from 0 to 1. Each shopper records every order and looks it up at the end of the run.</p>
<p>Three stores take turns: one with the cache, one without, and one whose replicas are killed. All are warmed up first. Short runs of all shares then alternate, so that a change in the machine’s speed affects them alike.</p>`,
    body: [
      ...(calm.length > 0 ? [comparison(calm)] : []),
      ...(disturbed.runs.length > 0 ? [disturbance(joined), cacheContents(joined)] : []),
      records(evaluation, runs),
      provenance(evaluation),
    ],
  });
}

function headFigures({ calm, disturbed }: Evaluation, runs: readonly RunReport[]): readonly Tile[] {
  const orders = runs.reduce((sum, run) => sum + run.orders.placed - run.orders.unverified, 0);
  const wrong = runs.reduce((sum, { mismatches }) => sum + mismatches.length, 0);
  const silences = disturbed.kills.flatMap(({ wasLeader, withoutOrdersMs }) =>
    wasLeader && withoutOrdersMs !== null ? [withoutOrdersMs] : [],
  );
  const [browsing] = calm;
  const hits = browsing === undefined ? null : hitPercent(browsing);
  return [
    { figure: orders.toLocaleString('en'), label: 'orders compared with their records' },
    { figure: wrong.toLocaleString('en'), label: 'lost, duplicated or changed', tone: wrong === 0 ? 'good' : 'bad' },
    { figure: String(disturbed.kills.length), label: 'replicas killed' },
    ...(silences.length > 0
      ? [{ figure: `${Math.max(...silences)} ms`, label: 'longest time without orders after a leader was killed' }]
      : []),
    ...(hits === null
      ? []
      : [{ figure: hits === tooFewSamples ? hits : `${hits} %`, label: 'cache hit ratio when there are no orders' }]),
  ];
}

function comparison(calm: readonly CalmPair[]): Markup {
  const series = [
    { circumstance: 'with the cache', runs: calm.map(({ withCache }) => withCache) },
    { circumstance: 'without a cache', runs: calm.map(({ withoutCache }) => withoutCache) },
  ];
  return section(
    'With and without the cache',
    markup`<p>p50 is the median latency. 5 % of the requests took longer than p95, and 1 % took longer than p99. ${sampleRule}</p>
<div class="charts">${latencyCharts(series)}${savings(calm)}</div>
${latencyTable(series)}`,
  );
}

/** Describes the cache's benefit: the catalog queries that it avoided, and the time saved. */
function savings(calm: readonly CalmPair[]): readonly Markup[] {
  const xLabel = 'share of queries that are followed by an order';
  const xTicks = calm.map(({ prob }) => prob);
  const medians = (store: 'withCache' | 'withoutCache'): ChartLine['points'] =>
    calm.map((pair) => [pair.prob, shownPercentile(pair[store].latency.query, 50)]);
  const [cached, uncached] = [medians('withCache'), medians('withoutCache')];
  return [
    lineChart({
      title: 'What the cache saves: work',
      note: 'queries that did not reach the catalog',
      xLabel,
      xTicks,
      unit: '%',
      yMax: 100,
      lines: [
        {
          name: 'hits',
          tone: 'low',
          points: calm.map((pair) => [pair.prob, hitPercent(pair)]),
        },
      ],
    }),
    lineChart({
      title: 'What the cache saves: time',
      note: 'p50 latency of a query',
      xLabel,
      xTicks,
      unit: 'ms',
      yMax: Math.max(...[...cached, ...uncached].map(([, ms]) => ms).filter((ms) => typeof ms === 'number')),
      lines: [
        { name: 'with', tone: 'low', points: cached },
        { name: 'none', tone: 'high', points: uncached },
      ],
    }),
  ];
}

/** Leaves out the time between the runs, in which the other stores were measured. */
function withoutPauses(disturbed: Evaluation['disturbed']): Evaluation['disturbed'] {
  const { runs, moved } = backToBack(disturbed.runsByKill);
  const kills = disturbed.kills.map((kill) => {
    const shiftMs = moved(kill.killedAtMs) - kill.killedAtMs;
    return {
      ...kill,
      killedAtMs: kill.killedAtMs + shiftMs,
      startedAtMs: kill.startedAtMs + shiftMs,
      backAtMs: kill.backAtMs + shiftMs,
    };
  });
  const sightings = disturbed.sightings.map((sighting) => ({ ...sighting, atMs: moved(sighting.atMs) }));
  return { ...disturbed, runsByKill: runs, kills, sightings };
}

function disturbance({ runsByKill: runs, runs: pooled, kills, sightings }: Evaluation['disturbed']): Markup {
  // The shoppers look their orders up after the recovery, so those latencies do not show the effect of a kill.
  const charted = pooled.map((run) => ({ ...run, latency: { query: run.latency.query, order: run.latency.order } }));
  const startMs = startOf(runs);
  return section(
    'While replicas are killed',
    markup`<p>In each run, one replica is killed with <code>kill -9</code> and restarted, and the shoppers continue until it has caught up. Orders wait while the other replicas elect a leader. A restarted replica is cold and shares the processors with the others, which adds to the latencies.</p>
${timeline({
  title: 'What the shoppers noticed',
  note: 'Above: the share of queries that are followed by an order. At 0, shoppers only query. The time between runs is left out. Red lines: a leader is killed.',
  seconds: secondsOf(runs),
  parts: courseParts(runs),
  marks: kills
    .filter(({ wasLeader }) => wasLeader)
    .map(({ killedAtMs }) => ({ at: (killedAtMs - startMs) / 1_000, label: '✕' })),
  rows: [...courseRows(runs), replicaLanes({ kills, sightings }, startMs)],
})}${legend(replicaLegend)}
${killTable(kills, startMs)}
<div class="charts">${latencyCharts([{ circumstance: 'while replicas are killed', runs: charted }])}</div>`,
  );
}

function killTable(kills: readonly Kill[], startMs: number): Markup {
  const formatMs = (ms: number | null): string => (ms === null ? 'no orders' : Math.round(ms).toLocaleString('en'));
  return table(
    [
      'killed',
      'after, s',
      'role',
      'without orders, ms',
      'slowest order, ms',
      'down for, s',
      'recovery after restart, s',
      'log entries missed',
    ],
    kills.map((kill) => [
      kill.name,
      seconds(kill.killedAtMs - startMs),
      kill.wasLeader ? 'the leader' : 'a follower',
      formatMs(kill.withoutOrdersMs),
      formatMs(kill.slowestOrderMs),
      seconds(kill.startedAtMs - kill.killedAtMs),
      seconds(kill.backAtMs - kill.startedAtMs),
      kill.missedEntries === null ? '–' : kill.missedEntries.toLocaleString('en'),
    ]),
  );
}

function cacheContents({ runsByKill: runs, sightings }: Evaluation['disturbed']): Markup {
  return section(
    'Cache contents during the kills',
    markup`<p>By default, the cache holds seven toys and evicts the least recently used one. A sale removes its toy from the cache before the sale is acknowledged, so no shopper sees stale stock. With fewer orders, the hit ratio is higher.</p>
${timeline({
  title: 'The content of the cache',
  note: 'A bar of the hit ratio is as wide as it takes to collect enough queries.',
  seconds: secondsOf(runs),
  parts: courseParts(runs),
  rows: cacheRows(sightings, startOf(runs)),
})}`,
  );
}

function records(evaluation: Evaluation, runs: readonly RunReport[]): Markup {
  const { stores } = evaluation;
  const agree = stores.every(({ verify }) => new Set(verify.replicas.map(({ hash }) => hash)).size === 1);
  return section(
    'Are the replicas’ records the same afterwards?',
    markup`<p>${
      agree
        ? 'Yes: all replicas of a store have applied the same log up to the same entry, and their states have the same fingerprint.'
        : 'NO: their fingerprints differ.'
    }</p>
${table(
  ['replica', 'store', 'orders', 'log entries applied', 'fingerprint'],
  stores.flatMap(({ name, verify }) =>
    verify.replicas.map((replica) => [
      replica.name,
      name,
      verify.orders.toLocaleString('en'),
      replica.appliedIndex.toLocaleString('en'),
      markup`<code>${replica.hash.slice(0, 12)}</code>`,
    ]),
  ),
)}${orderTotals(evaluation, runs)}`,
  );
}

/** Explains why the stores contain more orders than the number in the page's headline. */
function orderTotals({ stores, interrupted }: Evaluation, runs: readonly RunReport[]): Markup | undefined {
  const stored = stores.reduce((sum, { verify }) => sum + verify.orders, 0);
  const measured = runs.reduce((sum, { orders }) => sum + orders.placed, 0);
  if (stored <= measured) return undefined;
  const [all, counted, others] = [stored, measured, stored - measured].map((count) => count.toLocaleString('en'));
  const causes = [
    'the warm-up, which is not measured',
    ...(runs.some(({ orders }) => orders.unresolved > 0) ? ['requests whose outcome remained unknown'] : []),
    ...(interrupted ? ['a measurement that was interrupted'] : []),
  ];
  return markup`
<p>The stores contain ${all} orders in total. The headline counts the ${counted} orders of the measured runs. The other ${others} are from ${causes.join(', or from ')}.</p>`;
}

function provenance({ machine, seed, again, clients, startedAtMs, tookMs, exitCode }: Evaluation): Markup {
  const facts: readonly (readonly [string, string])[] = [
    [
      'started',
      `${new Date(startedAtMs).toISOString().slice(0, 16).replace('T', ' ')} UTC, ${Math.round(tookMs / 1_000)} s`,
    ],
    ['machine', `${machine.processor}, ${machine.cores} cores, ${Math.round(machine.memoryBytes / 2 ** 30)} GiB`],
    [
      'load before',
      `${milliseconds(machine.loadBefore)} runnable processes, CPU usage ${Math.round(machine.cpuShareBefore * 100)} %`,
    ],
    ['versions', `toy store ${machine.store}, Node.js ${machine.node}, ${machine.system}`],
    ['shoppers', `${clients}, on the same machine as the store`],
    ['seed', String(seed)],
    ['exit code', String(exitCode)],
  ];
  return section(
    'This run',
    markup`<dl class="facts">${facts.map(([name, value]) => markup`<dt>${name}</dt><dd>${value}</dd>`)}
<dt>to repeat</dt><dd><code>${again}</code></dd></dl>`,
  );
}

function hitPercent({ hitShare, lookUps }: CalmPair): Figure {
  return hitShare !== null && hasEnoughSamples(lookUps) ? Math.round(hitShare * 1_000) / 10 : tooFewSamples;
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(1);
}
