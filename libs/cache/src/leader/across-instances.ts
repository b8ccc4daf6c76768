import { parseInstanceOptions, type InstanceOptions } from '../instances/instance-options.js';
import type { AcrossInstances } from '../serving/other-instances.js';
import { GroupMember } from './group-member.js';

/**
 * Keeps the caches of all instances of an application coherent. Pass the result as the `instances` option of
 * {@link CoherentCacheModule}. The application must also import `LeaderModule` from `@quorumkit/leader`.
 *
 * Once `mutate` has resolved on any instance, no request that arrives at any instance receives data from before that
 * write. The guarantee does not cover writes that bypass the cache. A write needs a reachable leader. A read does not,
 * because an instance without a lease runs the handler.
 *
 * The guarantee also does not cover:
 *
 * - A transaction that encloses `mutate`, unless that transaction is itself inside another `mutate`.
 * - A handler that reads from a lagging replica, or from a snapshot that is older than the request.
 * - A commit that the database finishes more than `changeMs` after its client crashed.
 * - Clocks whose rates differ by more than 2.5%.
 * - A suspended virtual machine whose wall clock stops too. After it resumes, the instance can serve stale entries for
 *   the rest of its lease, which is at most 2 s. A suspension that shows on the wall clock counts against the lease,
 *   and is safe.
 *
 * Instances connect to the leader's listener, which must support HTTP/1.1. They may be workers that share a port, as
 * with `node:cluster` or PM2. A worker without an HTTP server can become the leader, so give it its own `LEADER_URL`,
 * or set `LEADER_OBSERVER=true`. If you give `LeaderModule` your own `auth`, it must implement `deriveKey`.
 *
 * Without a stream to the leader, an instance sends each call as `POST /leader/service-calls`. Calls and responses are
 * signed, so a response from a proxy never counts as the leader's. The route bypasses global guards and middleware,
 * unless the group has no secret.
 *
 * A group can have at most 512 instances. A write that names more than 1,000 keys empties all caches. An instance
 * rejects further writes while 10,000 keys are being written.
 *
 * @example
 * ```ts
 * const imports = [
 *   LeaderModule.forRoot({ engine: postgres(process.env.DATABASE_URL) }),
 *   CoherentCacheModule.forRoot({ instances: acrossInstances() }),
 * ];
 * ```
 *
 * @throws `CacheOptionsError` if the options are invalid.
 */
export function acrossInstances(options: InstanceOptions = {}): AcrossInstances {
  const config = parseInstanceOptions(options);
  return { join: (store, application) => new GroupMember(store, application, config, options.group) };
}
