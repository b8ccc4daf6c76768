import { type EngineTimes, parseSnapshotLimit, parseTimes, type SnapshotLimit } from '../engine-options.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { parseEtcdAddress } from './etcd-address.js';
import { checkCredentials, type EtcdCredentials, type EtcdPasswordFile } from './etcd-credentials.js';
import type { EtcdTls } from './etcd-gateway.js';
import { EtcdLog } from './etcd-log.js';

/** The options of {@link etcd}. */
export interface EtcdOptions extends EngineTimes, SnapshotLimit {
  /** The prefix of all keys that the engine reads and writes. The default is `quorumkit/`. */
  readonly prefix?: string;
  /**
   * The credentials of an etcd user that may read and write the keys under `prefix`. Pass either `{ username, password
   * }` or `{ username, passwordFile }`. By default, the engine does not authenticate.
   */
  readonly credentials?: EtcdCredentials | EtcdPasswordFile;
  /**
   * The paths of the PEM files for `https:` and `etcds:` addresses. By default, the engine trusts the certificate
   * authorities of Node.js and presents no client certificate.
   */
  readonly tls?: EtcdTls;
}

/**
 * Creates an engine that stores a group's log in etcd instead of on the members' disks. The group then needs no member
 * list and no data directory. The server must run etcd 3.4.22, 3.5.6 or later.
 *
 * @param urls - An address of the form `etcd://host:2379,host:2379`, or a list of URLs. The schemes `etcds:` and
 * `https:` select TLS. The default port is 2379.
 * @param options - The key prefix, credentials, TLS files, timeouts and snapshot limit.
 * @throws `TypeError` if the address is missing or invalid, or if the credentials are incomplete.
 * @throws `RangeError` if a numeric option is out of range.
 * @example
 * ```ts
 * LeaderModule.forRoot({ groups: [{ name: 'jobs', engine: etcd('etcd://etcd-1:2379,etcd-2:2379') }] });
 * ```
 */
export function etcd(urls: string | readonly string[] | undefined, options: EtcdOptions = {}): SharedLogEngine {
  const address = parseEtcdAddress(urls);
  const { prefix = 'quorumkit/', credentials, tls } = options;
  const { leaseMs, callMs } = parseTimes(options);
  const maxSnapshotBytes = parseSnapshotLimit(options, 256);
  if (credentials !== undefined) checkCredentials(credentials);
  // If one etcd member hangs, the leader must get a response from another one before its lease expires.
  const timeoutMs = Math.min(leaseMs, callMs) / 4;
  return {
    kind: 'sharedLog',
    server: `etcd at ${address.name}`,
    leaseMs,
    open: (group) =>
      new EtcdLog({ address, prefix, group, callMs, patienceMs: timeoutMs, credentials, tls, maxSnapshotBytes }),
  };
}
