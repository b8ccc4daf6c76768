import { isOfOtherStore, isSameGroup, reportedGroup, type ServiceStatus } from './status-report.js';

/** Names the members that do not form one group with one leader, and what to do. Returns no lines if there are none. */
export function otherStoreLines(services: readonly ServiceStatus[]): readonly string[] {
  const foreign = services.filter((service) => isOfOtherStore(service, services));
  const groups = (['catalog', 'order'] as const).map((kind) =>
    services.filter((service) => service.kind === kind && !foreign.includes(service)),
  );
  const findings = [...foreign.map(foreignLine), ...groups.flatMap(tieLines)];
  const remedy = services.some(({ sharesLog }) => sharesLog)
    ? 'Give every machine the ENGINE and STORE_NAME of the current store, and restart the services where you changed them.'
    : 'Every machine must import the same backup. If one has imported another or none, turn it off or rebuild its members (docs/store/runbook.md#rebuild-a-member).';
  if (findings.length > 0) return [...findings, remedy, ...groups.flatMap(leadersLines)];
  const leaders = groups.flatMap(leadersLines);
  return leaders.length === 0 ? [] : [...leaders, `If that lasts, they belong to different stores. ${remedy}`];
}

function foreignLine(service: ServiceStatus): string {
  const { name, url } = service;
  const group = reportedGroup(service);
  const machine = URL.canParse(url) ? new URL(url).hostname : url;
  return group === undefined
    ? `${name} belongs to another store, or has not reached the others since the import. Its machine is ${machine}.`
    : `${name} belongs to another store (${group}). Its machine is ${machine}.`;
}

/** Without a prevailing group, only the operator knows which one is right. */
function tieLines(members: readonly ServiceStatus[]): readonly string[] {
  const known = members.filter((member) => reportedGroup(member) !== undefined);
  if (known.every((a) => known.every((b) => isSameGroup(a, b)))) return [];
  return [`${known.map((each) => `${each.name} (${reportedGroup(each)})`).join(', ')} belong to different stores.`];
}

function leadersLines(members: readonly ServiceStatus[]): readonly string[] {
  const names = members.filter(({ role }) => role === 'leader').map(({ name }) => name);
  return names.length > 1 ? [`${names.join(', ')} each claim to be the leader.`] : [];
}
