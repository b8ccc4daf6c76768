import { publicRoutes } from '@toystore/contracts';
import { readChallenge } from '@toystore/service';
import { messageOf } from '../lab-error.js';
import type { Readiness } from '../supervision/readiness.js';
import type { Rejection } from './rejection.js';
import type { ServicePeer } from './service-peers.js';
import { unobserved, type Observation } from './status-report.js';

const deadlineMs = 2_000;
/** Longer than the two seconds that a readiness check may take inside the process. */
const readinessDeadlineMs = 5_000;

/** Queries the current state of a process. Resolves to `unobserved` if it does not respond in time. Never rejects. */
export async function observeService(peer: ServicePeer): Promise<Observation> {
  try {
    switch (peer.spec.kind) {
      case 'order':
        return await observeReplica(peer);
      case 'catalog':
        return await observeCatalog(peer);
      case 'frontend':
        return unobserved;
    }
  } catch {
    // An unresponsive process is not an error of the command. Its row in the status stays empty.
    return unobserved;
  }
}

/** Requests `GET /health/ready` once. If the process is not ready, the reason includes its response. */
export async function probeReadiness({ transport }: ServicePeer): Promise<Readiness> {
  try {
    const { status, body } = await transport.request({
      method: 'GET',
      path: publicRoutes.ready,
      deadlineMs: readinessDeadlineMs,
    });
    if (status === 200) {
      const { checks } = JSON.parse(body.toString('utf8')) as { readonly checks?: { readonly sales?: string } };
      return { ready: true, awaitsCatalog: (checks?.sales ?? 'ready') !== 'ready' };
    }
    return {
      ready: false,
      isListening: true,
      ...((status === 401 || status === 403) && { isDenied: true }),
      reason: `GET ${publicRoutes.ready} returned ${status} ${body.toString('utf8').slice(0, 500)}`,
    };
  } catch (error) {
    return { ready: false, reason: messageOf(error) };
  }
}

async function observeReplica(peer: ServicePeer): Promise<Observation> {
  const pendingStatus = leaderStatus(peer).catch((): Partial<Observation> => ({}));
  const [response, status] = await Promise.all([
    peer.orders.audit({ deadlineMs }).catch(() => undefined),
    pendingStatus,
  ]);
  if (response?.kind !== 'audit') return { ...unobserved, ...status };
  const { role, term, lastLogIndex, commitIndex, appliedIndex, orders, hash } = response.audit;
  const { obstacle = null, logVersion = null, storage, groupId, origin, sharesLog, roundTripsMs, delays } = status;
  return {
    role,
    term,
    lastLogIndex,
    commitIndex,
    appliedIndex,
    orders,
    hash,
    logVersion,
    obstacle,
    ...(storage && { storage }),
    ...(groupId && { groupId }),
    ...(origin && { origin }),
    ...(sharesLog && { sharesLog }),
    ...(roundTripsMs && { roundTripsMs }),
    ...(delays && { delays }),
  };
}

async function observeCatalog(peer: ServicePeer): Promise<Observation> {
  const observation = { ...unobserved, ...(await leaderStatus(peer)) };
  // No role is shown for a single catalog, because it always leads its group of one.
  return peer.spec.env['MEMBERS'] === undefined ? { ...observation, role: null } : observation;
}

/**
 * Queries `/leader/status` for the process's view of its group. The result is empty if the process cannot provide it.
 * Rejects if the process does not respond.
 */
export async function leaderStatus(
  { transport }: ServicePeer,
  options: { readonly deadlineMs: number } = { deadlineMs },
): Promise<Partial<Observation>> {
  const { status, headers, body } = await transport.request({ method: 'GET', path: '/leader/status', ...options });
  if (status === 401) return { rejection: rejectionOf(String(headers['www-authenticate'])) };
  if (status !== 200) return {};
  const fields = JSON.parse(body.toString('utf8')) as Record<string, unknown>;
  const number = (name: string): number | null => (typeof fields[name] === 'number' ? fields[name] : null);
  const text = (name: string): string | null => (typeof fields[name] === 'string' ? fields[name] : null);
  const [storage, groupId, origin] = [text('storage'), text('groupId'), text('origin')];
  const roundTripsMs = fields['roundTripsMs'] as Observation['roundTripsMs'];
  const delays = fields['delays'] as Observation['delays'];
  return {
    role: text('role'),
    term: number('term'),
    lastLogIndex: number('lastLogIndex'),
    commitIndex: number('commitIndex'),
    appliedIndex: number('appliedIndex'),
    hash: text('digest'),
    logVersion: number('commandsNeeded'),
    obstacle: (fields['obstacle'] as { readonly why: string } | null | undefined)?.why ?? null,
    ...((storage === 'full' || storage === 'missing') && { storage }),
    ...(groupId !== null && { groupId }),
    ...(groupId === null && origin !== null && { origin }),
    ...(fields['sharesLog'] === true && { sharesLog: true }),
    ...(roundTripsMs && { roundTripsMs }),
    ...(delays && { delays }),
  };
}

function rejectionOf(wwwAuthenticate: string): Rejection {
  const reason = readChallenge(wwwAuthenticate)?.reason;
  if (reason === 'bad_signature') return 'wrong-secret';
  return reason === 'wrong_receiver' ? 'wrong-address' : 'unexplained';
}
