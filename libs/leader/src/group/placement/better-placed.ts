import { exchangeTimeoutMs, type Measurements } from '../../wire/calls/measurements.js';

/** A request that passes through the leader makes several calls, so beyond this it risks a deadline of a few seconds. */
export const slowCallMs = 600;
export const slowReadMs = 200;
/** A member is better placed only if it is this many times as quick, which noise does not explain. */
export const advantage = 4;

export interface PlacementView {
  /** The recent measurements of the members, including those of the member that decides. */
  readonly reports: readonly Measurements[];
  /** The size of the group, including the members without measurements. */
  readonly memberCount: number;
  /** How much of each duration the judged member's own work explains. That delay would move with the leadership. */
  readonly busyMs: number;
}

/**
 * Returns the members that a majority reaches quickly, while the same majority reaches `id` slowly or not at all.
 *
 * @param only - Considers only the calls to `id`, or only its own calls.
 */
export function betterConnected(
  id: string,
  { reports, memberCount, busyMs }: PlacementView,
  only?: 'inbound' | 'outbound',
): readonly Measurements[] {
  const reportOf = (member: string): Measurements | undefined => reports.find((report) => report.id === member);
  const callMs = (from: string, to: string): number | undefined =>
    reportOf(from)?.peers.find((peer) => peer.id === to)?.callMs;
  const delayOf = (witness: string): number => {
    const delays = { inbound: callMs(witness, id) ?? 0, outbound: callMs(id, witness) ?? 0 };
    return (only === undefined ? Math.max(delays.inbound, delays.outbound) : delays[only]) - busyMs;
  };
  // The fault may keep a member's report from arriving. That member is judged by the calls that the others make to it.
  const unreported = reportOf(id)?.peers.filter((peer) => reportOf(peer.id) === undefined) ?? [];
  const witnesses = [...reports, ...unreported].filter((member) => delayOf(member.id) >= slowCallMs);
  const prefers = (witness: string, successor: string): boolean =>
    witness === successor ||
    [reportOf(witness) ? callMs(witness, successor) : 0, callMs(successor, witness)].every(
      (ms = Infinity) => advantage * ms <= delayOf(witness),
    );
  return reports.filter(
    (successor) =>
      witnesses.includes(successor) &&
      witnesses.filter((witness) => prefers(witness.id, successor.id)).length > memberCount / 2,
  );
}

/**
 * Returns the members that read quickly from the log server while `id` reads slowly. Commits are not compared, because
 * slow commits affect every leader alike.
 */
export function nearerToServer(id: string, { reports, busyMs }: PlacementView): readonly Measurements[] {
  const readMs = (reports.find((report) => report.id === id)?.serverReadMs ?? 0) - busyMs;
  if (readMs < slowReadMs) return [];
  return reports.filter(({ serverReadMs = Infinity }) => advantage * serverReadMs <= readMs);
}

/**
 * Whether the calls between `id` and a majority fail in a way that the work of `id` does not explain. A saturated link
 * delays the calls in both directions, and a stalled process can make any call time out.
 */
export function isUnreachable(
  id: string,
  { reports, memberCount, hasStalled }: PlacementView & { readonly hasStalled: boolean },
): boolean {
  const callsOf = (member: string): Measurements['peers'] =>
    reports.find((report) => report.id === member)?.peers ?? [];
  const witnesses = callsOf(id).filter((outbound) => {
    const calls = [outbound, callsOf(outbound.id).find((peer) => peer.id === id)];
    const durations = calls.map((call) => call?.callMs ?? 0);
    const isOneWay = Math.max(...durations) >= exchangeTimeoutMs && Math.min(...durations) < slowCallMs;
    return calls.some((call) => call?.isRefused) || (isOneWay && !hasStalled);
  });
  return witnesses.length > memberCount / 2;
}
