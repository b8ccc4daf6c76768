import { describeChecks, type FailedChecks } from './failed-checks.js';
import type { Observation, StatusReport } from './status-report.js';

/** Returns the fields of a frontend's row that follow from its checks, which are undefined if it has not responded. */
export function frontendCondition(checks: FailedChecks | undefined): Pick<Observation, 'obstacle' | 'reachesLeader'> {
  if (checks === undefined) return { obstacle: null };
  return { obstacle: describeChecks(checks), reachesLeader: !('leader' in checks) };
}

/** Completes `withOrderAvailability`: working leaders sell nothing unless a frontend passes orders on to them. */
export function withFrontendAvailability(report: StatusReport): StatusReport {
  if (report.ordersRefused !== undefined || report.ordersUnknown !== undefined) return report;
  if (report.frontends?.length === 0) return { ...report, ordersUnknown: 'no frontend was found' };
  const frontends = report.frontends ?? report.services.filter(({ kind }) => kind === 'frontend');
  if (frontends.length === 0 || frontends.some(({ reachesLeader }) => reachesLeader)) return report;
  const unknown = frontends
    .filter(({ state, reachesLeader }) => reachesLeader === undefined && (state === 'running' || state === 'silent'))
    .map(({ name }) => name);
  if (unknown.length > 0) return { ...report, ordersUnknown: `${unknown.join(', ')} could not be queried` };
  return { ...report, ordersRefused: `${report.leader} leads the order replicas, but no frontend reaches it` };
}
