import Table from 'cli-table3';
import { counted } from '../counted.js';
import type { CutReport } from '../network/fault-network.js';
import { lostFilesLines } from '../observation/lost-files.js';
import { otherStoreLines } from '../observation/other-stores.js';
import { rejectionLines, unreachableLines } from '../observation/rejection.js';
import { differenceLines } from '../observation/shop-settings.js';
import { entriesBehind, type StatusReport } from '../observation/status-report.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { isUnfinished } from '../verification/violation.js';
import { armedLines } from './fault-lines.js';

const hashDigitsShown = 12;

const cell = (value: string | number | null): string => (value === null ? '–' : String(value));
const short = (hash: string | null): string => (hash === null ? '–' : hash.slice(0, hashDigitsShown));

function table(head: readonly string[], rows: readonly (readonly string[])[], numbersFrom: number): string {
  const rendered = new Table({
    head: [...head],
    style: { head: [], border: [] },
    // Omits the lines between rows.
    chars: { mid: '', 'left-mid': '', 'mid-mid': '', 'right-mid': '' },
    colAligns: head.map((_, column) => (column < numbersFrom ? 'left' : 'right')),
  });
  rendered.push(...rows.map((row) => [...row]));
  return rendered.toString();
}

export function statusTable(report: StatusReport): string {
  const { leader, catalogLeader, cut, ordersRefused, ordersUnknown } = report;
  const { frontends = [], hostsWithoutFrontend: hosts, differences = [] } = report;
  const services = [...report.services, ...frontends];
  const rows = services.map((service) => [
    [leader, catalogLeader].includes(service.name) ? `${service.name} *` : service.name,
    service.state,
    cell(service.role),
    cell(service.pid),
    cell(service.term),
    cell(service.lastLogIndex),
    cell(service.commitIndex),
    cell(service.appliedIndex),
    cell(entriesBehind(service, services)),
    cell(service.orders),
    short(service.hash),
    service.url,
  ]);
  const rendered = table(
    ['name', 'state', 'role', 'pid', 'term', 'log', 'commit', 'applied', 'behind', 'orders', 'hash', 'url'],
    rows,
    3,
  );
  const notes = [
    '* leader of its group',
    ...rejectionLines(services),
    ...unreachableLines(services),
    ...otherStoreLines(services),
    ...(report.frontends?.length === 0 ? ['No frontend is known to the catalog.'] : []),
    ...(hosts === undefined ? [] : [`No frontend is known on ${hosts.join(', ')}.`]),
    ...differenceLines(differences),
    ...(report.slow ?? []).map(
      ({ name, roundTripMs, to }) =>
        `${name} is slow: a round trip to ${to} takes ${roundTripMs} ms (docs/store/runbook.md#a-member-is-slow).`,
    ),
    ...(report.impaired ?? []).map(({ message }) => `${message} (docs/store/runbook.md#a-member-is-slow).`),
    ...(ordersUnknown === undefined ? [] : [`It is not known whether orders are accepted: ${ordersUnknown}.`]),
    ...(ordersRefused === undefined ? [] : [`Orders are refused: ${ordersRefused}.`]),
    ...writeBlockerLines(services.filter(({ storage }) => storage !== 'missing')),
    ...lostFilesLines(services),
    ...armedLines(services),
    ...(cut.length === 0 ? [] : [cutLines({ cut })]),
  ];
  return [rendered, ...notes].join('\n');
}

/** One line for each reason that prevents writes, with the processes that it affects. */
function writeBlockerLines(services: StatusReport['services']): readonly string[] {
  const blockers = new Set(services.flatMap(({ obstacle }) => obstacle ?? []));
  return [...blockers].map((obstacle) => {
    const names = services.filter((service) => service.obstacle === obstacle).map(({ name }) => name);
    return `${names.join(', ')}: ${obstacle}.`;
  });
}

export function cutLines({ cut }: CutReport): string {
  if (cut.length === 0) return 'Nothing is cut.';
  const lines = cut.map(
    ({ a, b, oneWay, refuse }) =>
      `Cut: ${a} ${oneWay ? '-->' : '<->'} ${b}, ${refuse ? 'connections are refused' : 'traffic is dropped'}.`,
  );
  return [...lines, 'To heal every cut: npm run lab -- heal'].join('\n');
}

/** Limits the printed table, because rendering ten thousand products takes longer than verifying them. */
const productsShownMax = 100;

export function verifyTables(report: VerifyReport): string {
  const { products, replicas } = report;
  const shown =
    products.length <= productsShownMax
      ? products
      : [...products].sort((a, b) => Number(a.ok) - Number(b.ok)).slice(0, productsShownMax);
  const hasAdjustments = products.some(({ adjusted }) => adjusted !== undefined);
  const stock = table(
    ['product', 'initial', 'restocked', ...(hasAdjustments ? ['adjusted'] : []), 'sold', 'current', 'ok'],
    shown.map((product) => [
      product.removed ? `${product.name} (removed)` : product.name,
      cell(product.initial),
      cell(product.restocked),
      ...(hasAdjustments ? [cell(product.adjusted ?? 0)] : []),
      cell(product.sold),
      cell(product.current),
      product.ok ? 'yes' : 'NO',
    ]),
    1,
  );
  const copies = table(
    ['replica', 'applied', 'hash'],
    replicas.map(({ name, appliedIndex, hash }) => [name, cell(appliedIndex), short(hash)]),
    1,
  );
  const rest = products.length - shown.length;
  const more = rest === 0 ? '' : `… and ${counted(rest, 'more product')}; --json lists them all\n`;
  return `${stock}\n${more}${copies}\n${verdictLines(report)}`;
}

function verdictLines({ ok, orders, replicas, unchecked = [], violations }: VerifyReport): string {
  const broken = violations.filter((violation) => !isUnfinished(violation));
  const reasons = violations.filter(({ invariant }) => invariant === 'at-rest');
  const where = unchecked.length === 0 ? '' : ' on what was checked';
  const lines = [
    ...(broken.length === 0 ? [] : [`${counted(broken.length, 'violation')}:`]),
    ...broken.map(({ invariant, subject, detail }) => `  ${invariant}, ${subject}: ${detail}`),
    ...(reasons.length === 0 ? [] : ['The check could not finish:']),
    ...reasons.map(({ detail }) => `  ${detail}`),
  ];
  const found =
    lines.join('\n') ||
    `Every invariant holds${where}: ${counted(orders, 'order')} on ${counted(replicas.length, 'replica')}.`;
  if (unchecked.length === 0) return found;
  const missing = `Not checked: ${unchecked.map(({ name, state }) => `${name} (${state})`).join(', ')}.`;
  const advice = ok
    ? ''
    : ' That counts as a failure. Start the dead processes (npm run lab -- start) and resume the paused ones, or skip them with --allow-unchecked.';
  return `${found}\n${missing}${advice}`;
}
