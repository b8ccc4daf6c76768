import { timeline } from '../chart/timeline.js';
import { markup, type Markup } from '../page/markup.js';
import { page, section } from '../page/page.js';
import { backToBack } from './back-to-back.js';
import { courseParts, courseRows, secondsOf } from './course-rows.js';
import { describeFailedRequest, type FailedRequest } from './failed-request.js';
import type { FleetReport, RunReport } from './fleet-report.js';
import { latencyCharts, latencyTable } from './latency-charts.js';
import { gradedRequirements, type RequirementResult } from './requirement-result.js';
import { sampleRule } from './sample-size.js';
import { sweepWarning } from './sweep-warning.js';
import { verdict } from './verdict.js';

const problemsShownMax = 200;

/** Renders the report of a load test as a self-contained HTML page. */
export function fleetPage(report: FleetReport): string {
  const { ok, runs, url, seed, requirements, failedRequests = [] } = report;
  // `failedRequests` already includes the invalid responses (`wrongAnswers`), so avoid listing them twice.
  const ungrouped = failedRequests.length > 0 ? runs.map((run) => ({ ...run, wrongAnswers: [] })) : runs;
  const series = [{ circumstance: '', runs }];
  const warning = sweepWarning(report);
  const joined = backToBack(runs).runs;
  return page({
    title: 'What the shoppers noticed',
    lead: markup`<p class="verdict ${ok ? 'good' : 'bad'}">${verdict(report)}</p>${problems(ungrouped)}
<p class="soft">${runs[0]?.clients ?? 0} shoppers at <code>${url}</code>, seed ${seed}.</p>`,
    body: [
      ...(failedRequests.length === 0 ? [] : [section('Failed requests', failureList(failedRequests))]),
      ...(requirements === undefined
        ? []
        : [section('Requirements', markup`${gradedRequirements(requirements).map(requirement)}`)]),
      section(
        'Latency',
        markup`<p>p50 is the median latency. 1% of the requests took longer than p99. ${sampleRule}</p>
${warning === undefined ? undefined : markup`<p class="verdict warning">${warning}</p>`}
${runs.length > 1 ? markup`<div class="charts">${latencyCharts(series)}</div>` : undefined}${latencyTable(series)}`,
      ),
      ...(runs.length === 0
        ? []
        : [
            section(
              'Timeline',
              timeline({
                title: 'Throughput and maximum latency',
                note: 'The numbers along the top are the share of queries that were followed by an order. The time in which shoppers only verify their orders is left out.',
                seconds: secondsOf(joined),
                rows: courseRows(joined),
                parts: courseParts(joined),
              }),
            ),
          ]),
    ],
  });
}

function failureList(failures: readonly FailedRequest[]): Markup {
  const items = failures.map((failure) => {
    const [request, ...outcome] = describeFailedRequest(failure);
    return markup`<li><strong>${request}</strong>${outcome.map((line) => markup`<br>${line}`)}</li>`;
  });
  return markup`<ul class="problems">${items}</ul>`;
}

function requirement({ title, status, detail, examples }: RequirementResult): Markup {
  const label = { passed: 'Passed', failed: 'FAILED', 'not-checked': 'Not checked' }[status];
  const items = examples.map((example) => markup`<li>${example}</li>`);
  return markup`<p><strong>${label}: ${title}.</strong> ${detail}</p>
${items.length > 0 ? markup`<ul class="${status === 'failed' ? 'problems' : 'soft'}">${items}</ul>` : undefined}`;
}

/** Renders a list of the store's incorrect responses, or returns `undefined` if there were none. */
export function problems(runs: readonly RunReport[]): Markup | undefined {
  const all = runs.flatMap(({ mismatches, wrongAnswers }) => [
    ...mismatches.map(({ client, detail }) => `${client}: ${detail}`),
    ...wrongAnswers,
  ]);
  if (all.length === 0) return undefined;
  const more = all.length - problemsShownMax;
  return markup`<ul class="problems">${all.slice(0, problemsShownMax).map((each) => markup`<li>${each}</li>`)}${
    more > 0 ? markup`<li>… and ${more} more</li>` : undefined
  }</ul>`;
}
