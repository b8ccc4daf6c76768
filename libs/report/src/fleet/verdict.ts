import { servedNobody, type FleetReport, type RunReport } from './fleet-report.js';
import { gradedRequirements } from './requirement-result.js';

/**
 * Summarizes a report in a few sentences: whether the orders match their records or why no order was placed, and any
 * other problems.
 */
export function verdict({ runs, interrupted, visitsPlanned, requirements: all = [] }: FleetReport): string {
  const requirements = gradedRequirements(all);
  const total = (count: (run: RunReport) => number): number => runs.reduce((sum, run) => sum + count(run), 0);
  const placed = total(({ orders }) => orders.placed);
  const unresolved = total(({ orders }) => orders.unresolved);
  const wrongAnswers = total((run) => run.wrongAnswers.length);
  const runsOut = runs.filter(servedNobody);
  const unserved = runsOut.some((run) => run.failedQueries < run.queries)
    ? 'acknowledged no order'
    : 'served no client';
  const unknown = total(({ orders }) => orders.unknown ?? 0);
  const failed = requirements.filter(({ status }) => status === 'failed').length;
  const notChecked = requirements.filter(({ status }) => status === 'not-checked').length;
  const problems = [
    ...(failed > 0 ? [`${failed} of ${requirements.length} requirements FAILED`] : []),
    ...(unresolved > 0 ? [`${unresolved} ${unresolved === 1 ? 'order has' : 'orders have'} no outcome yet`] : []),
    ...(wrongAnswers > 0 ? [`${wrongAnswers} ${wrongAnswers === 1 ? 'response was' : 'responses were'} invalid`] : []),
    ...(runsOut.length > 0
      ? [`the store ${unserved}${runs.length > 1 ? ` in ${runsOut.length} of ${runs.length} runs` : ''}`]
      : []),
  ];
  return [
    ...(interrupted ? [`Interrupted after ${total(({ queries }) => queries)} of ${visitsPlanned} visits.`] : []),
    placed === 0 ? whyNone(total) : howTheyMatch(placed, total, { interrupted }),
    ...(problems.length > 0 ? [`But ${problems.join(', and ')}.`] : []),
    ...(unknown > 0 ? [`The outcome of ${unknown} ${unknown === 1 ? 'order' : 'orders'} is unknown.`] : []),
    ...(notChecked > 0 ? [`${notChecked} of ${requirements.length} requirements could not be checked.`] : []),
  ].join(' ');
}

function howTheyMatch(
  placed: number,
  total: (count: (run: RunReport) => number) => number,
  { interrupted }: Pick<FleetReport, 'interrupted'>,
): string {
  const unavailable = total(({ mismatches }) => mismatches.filter((each) => each.unavailable === true).length);
  const wrong = total(({ mismatches }) => mismatches.length) - unavailable;
  const unverified = total(({ orders }) => orders.unverified) + unavailable;
  if (wrong > 0) return `NOT all orders match their records: ${wrong} of ${placed} do not.`;
  if (unverified > 0)
    return `${placed - unverified} of ${placed} orders match their records; the others could not be verified${interrupted ? ' in time' : ''}.`;
  return placed === 1 ? 'The one order matches its record.' : `All ${placed} orders match their records.`;
}

function whyNone(total: (count: (run: RunReport) => number) => number): string {
  const wanted = total(({ orders }) => orders.wanted);
  if (wanted === 0) return 'No shopper tried to order, so there was no order to verify.';
  const reasons = [
    [total(({ orders }) => orders.soldOut), 'found the toy sold out'],
    [total(({ orders }) => orders.refused), 'had the order rejected'],
    [total(({ orders }) => orders.failed), 'found the store unavailable'],
    [total(({ orders }) => orders.unseen), 'could not read the toy'],
  ] as const;
  const given = reasons.flatMap(([count, what]) => (count > 0 ? [`${count} ${what}`] : []));
  return `No order was placed, so there was none to verify: ${[`${wanted} wanted to order`, ...given].join(', ')}.`;
}
