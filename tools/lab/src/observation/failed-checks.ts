import { publicRoutes } from '@toystore/contracts';
import type { ServicePeer } from './service-peers.js';

/** Longer than the two seconds that a readiness check may take inside the process. */
const deadlineMs = 3_000;

/** The problem that each failing readiness check reports, by the name of the check. */
export type FailedChecks = Readonly<Record<string, string>>;

/**
 * Queries what a process itself reports as not working, even if it is ready. A shutdown is omitted, because the process
 * serves until it stops responding. Resolves to undefined if it does not respond.
 */
export async function queryFailedChecks({ transport }: ServicePeer): Promise<FailedChecks | undefined> {
  try {
    const { body } = await transport.request({ method: 'GET', path: publicRoutes.ready, deadlineMs });
    const { checks = {} } = JSON.parse(body.toString('utf8')) as { readonly checks?: FailedChecks };
    return Object.fromEntries(Object.entries(checks).filter(([name, text]) => name !== 'shutdown' && text !== 'ready'));
  } catch {
    // The callers report an unresponsive process in their own ways.
    return undefined;
  }
}

/** Returns null if no check fails. */
export function describeChecks(checks: FailedChecks): string | null {
  return Object.values(checks).join('; ') || null;
}
