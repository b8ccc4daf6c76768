import { EtcdError } from './etcd-error.js';
import type { EtcdMember } from './etcd-member.js';
import { classifyRelease } from './etcd-releases.js';

/** The problems found in the status of a cluster's members, as one sentence per problem. */
export interface EtcdCondition {
  /** The problems that make this etcd cluster unsuitable for storing the replicated log. */
  readonly refusals: readonly string[];
  /** Recommended changes that do not prevent the cluster from being used. */
  readonly advice: readonly string[];
}

interface StatusResponse {
  readonly version?: string;
  readonly errors?: readonly string[];
}

interface AlarmResponse {
  readonly alarms?: readonly { readonly alarm?: string }[];
}

/**
 * Checks the members' versions and alarms, as far as the etcd user may read them. Several etcd releases show a member's
 * status only to root. A member that does not respond contributes no findings.
 */
export async function conditionOf(members: readonly EtcdMember[]): Promise<EtcdCondition> {
  const found = await Promise.all(members.map(statusOf));
  const verdicts = found.map(({ version = '' }) => classifyRelease(version));
  // A member's `errors` also report a missing etcd leader. That condition resolves itself, so only alarms count.
  const alarms = found.flatMap(({ errors = [] }) => errors.filter((error) => error.includes('alarm:')));
  return {
    refusals: [...new Set([...verdicts.flatMap(({ refusal = [] }) => refusal), ...alarms.map(describeAlarm)])],
    advice: [...new Set(verdicts.flatMap(({ advice = [] }) => advice))],
  };
}

async function statusOf(member: EtcdMember): Promise<StatusResponse> {
  try {
    return await member.call<StatusResponse>('/v3/maintenance/status', {});
  } catch (error) {
    if (!(error instanceof EtcdError) || error.code === undefined) return {};
  }
  const [release, alarms] = await Promise.allSettled([
    member.get<{ readonly etcdserver?: string }>('/version'),
    member.call<AlarmResponse>('/v3/maintenance/alarm', { action: 'GET' }),
  ]);
  return {
    ...(release.status === 'fulfilled' && release.value.etcdserver && { version: release.value.etcdserver }),
    ...(alarms.status === 'fulfilled' && {
      errors: (alarms.value.alarms ?? []).map(({ alarm = '' }) => `alarm:${alarm}`),
    }),
  };
}

function describeAlarm(error: string): string {
  return `it reports "${error.trim()}": free space or repair it, then disarm the alarm`;
}
