import {
  type EngineTimes,
  leaseLimitOf,
  parseSnapshotLimit,
  parseTimes,
  type SnapshotLimit,
} from '../engine-options.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { parseEtcdAddress } from './etcd-address.js';
import { checkCredentials, type EtcdCredentials, type EtcdPasswordFile } from './etcd-credentials.js';
import type { EtcdTls } from './etcd-gateway.js';
import { EtcdLog } from './etcd-log.js';

/** etcd itself gives up a request after about 7 s, so a longer wait would gain nothing. */
const adaptiveCallMsMax = 8000;

/** The options of {@link etcd}. */
export interface EtcdOptions extends EngineTimes, SnapshotLimit {
  /** The prefix of all keys that the engine reads and writes. The default is `quorumkit/`. */
  readonly prefix?: string;
  /**
   * The credentials of an etcd user that may read and write the keys under `prefix`. Pass either `{ username, password
   * }` or `{ username, passwordFile }`. By default, the engine does not authenticate.
   *
   * Grant the access with `etcdctl role grant-permission jobs --prefix=true readwrite quorumkit/`. The engine renews
   * simple and JWT tokens without interruption.
   */
  readonly credentials?: EtcdCredentials | EtcdPasswordFile;
  /**
   * The paths of the PEM files for `https:` and `etcds:` addresses. By default, the engine trusts the certificate
   * authorities of Node.js and presents no client certificate.
   *
   * If etcd has users and also requires client certificates, use a certificate without a common name (`-subj /O=shop`),
   * because the JSON gateway rejects a certificate that has one. An instance fails at startup if it cannot read one of
   * these files or the `passwordFile`.
   */
  readonly tls?: EtcdTls;
}

/**
 * Creates an engine that stores a group's log in etcd instead of on the members' disks. The group then needs no member
 * list and no data directory. The server must run etcd 3.4.22, 3.5.6 or later.
 *
 * List several voting members. The engine skips a member that is down, partitioned or a learner. A path in a URL is
 * preserved, so you can connect through a proxy.
 *
 * The server's JSON gateway (`--enable-grpc-gateway`) and auto-compaction must be enabled. If the server sets
 * `--listen-client-http-urls`, connect to one of those URLs. The engine rejects a server that is too old or has an
 * active alarm.
 *
 * etcd releases before 3.4.38, 3.5.23 and 3.6.5 can corrupt their data if they are defragmented while they receive a
 * snapshot. A group works on them, but logs once which release you should upgrade to.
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
  const callMsMax = options.callMs ?? adaptiveCallMsMax;
  const maxSnapshotBytes = parseSnapshotLimit(options, 256);
  if (credentials !== undefined) checkCredentials(credentials);
  // If one etcd member hangs, the leader must get a response from another one before its lease expires.
  const hedgeAfterMs = Math.min(leaseMs, callMs) / 4;
  const log = { address, prefix, callMs, callMsMax, hedgeAfterMs, credentials, tls, maxSnapshotBytes };
  return {
    kind: 'sharedLog',
    server: `etcd at ${address.name}`,
    leaseMs,
    leaseMsMax: leaseLimitOf(options),
    open: (group) => new EtcdLog({ ...log, group }),
  };
}
