import { randomBytes } from 'node:crypto';
import { hostname, networkInterfaces } from 'node:os';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import type { GroupOptions } from './group-options.js';
import type { MemberOptions } from '../../primitives/member.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { inMemoryGroup, isSingleProcess } from './single-process.js';

/** A member as the application configures it, with an optional priority. */
export type MemberSettings = Omit<MemberOptions, 'priority'> & {
  /** Members with a higher priority are preferred as leader. Among equals, the leader stays. Defaults to 1. */
  readonly priority?: number;
};

/** `GroupOptions` in which everything except the name is optional. */
export interface GroupSettings extends Omit<GroupOptions, 'nodeId' | 'members' | 'dataDir' | 'auth'> {
  /**
   * The id of this member. Defaults to `LEADER_NODE_ID`, and otherwise to the only member or to the member whose id is
   * this machine's host name.
   */
  readonly nodeId?: string;
  /**
   * The initial members, as a list or as a string such as `a=http://10.0.0.1:3000,b=http://10.0.0.2:3000`. Defaults to
   * `LEADER_MEMBERS`, which has the same string format.
   *
   * On PostgreSQL or etcd, the list defaults to this process alone. Its id is then `nodeId`, or the host name with a
   * random suffix. Its URL is `LEADER_URL`, or `http://<host name>:<PORT or 3000>`. In a Kubernetes pod, the pod's
   * first IPv4 address replaces the host name, because the host names of a Deployment do not resolve.
   *
   * With embedded Raft, the list must be the same on all members, and must have one member or an odd number of members,
   * at most 9. After a membership change, the log determines the members, and the list only provides addresses.
   */
  readonly members?: readonly MemberSettings[] | string;
  /**
   * The directory of the log. Defaults to `LEADER_DATA_DIR`, and otherwise to `data/leader-<nodeId>` in the working
   * directory.
   *
   * The directory must survive restarts, must belong to the process's user, and needs a file system with hard links.
   * Only one process at a time may use it. After a crash, the next process takes over its lock, even under a different
   * host name.
   */
  readonly dataDir?: string;
  /**
   * How calls between members are authenticated. Defaults to `sharedSecret(LEADER_SECRET, { second:
   * LEADER_SECOND_SECRET })`.
   *
   * A group whose members call each other does not start without this option or `LEADER_SECRET`. That is a group on
   * embedded Raft with several members. On PostgreSQL or etcd, it is one with a state machine, routes with
   * `@LeaderOnly` or `@ForwardToLeader`, or the cache's `acrossInstances()`.
   *
   * Any other group starts without both. It then serves only its status and fitness, and rejects other calls with 403.
   * With embedded Raft, it can therefore have neither a second member nor an observer.
   *
   * With `'none'`, a group serves all calls from any client, and ignores `LEADER_SECRET`. Set it only if nothing but the
   * members can reach the routes.
   *
   * A call that the package has verified bypasses the application's global guards, interceptors, pipes, filters, rate
   * limits, CSRF protection and body parsers. With `'none'`, or with an authenticator that has no `verify`, all of
   * these apply to calls between members. Your guards must then admit the members, and a rate limit must allow ten or
   * more messages per second from each. The exception is a probe of the leader's status on PostgreSQL or etcd, which
   * bypasses them with `'none'` too.
   *
   * Calls between members use direct connections. They ignore `HTTP_PROXY`, `NODE_USE_ENV_PROXY`, and the global agents
   * and dispatcher of Node.js, including their TLS settings.
   */
  readonly auth?: CallAuthenticator | 'none' | undefined;
  /**
   * If true, this process is an observer, such as a migration script or a REPL, whether or not the application is
   * running. An observer is not a member: it can read and propose, but it never leads.
   *
   * Defaults to true if `LEADER_OBSERVER=true` is set. Otherwise, an application without an HTTP server is an observer
   * while the same application, with an HTTP server, responds at its member's URL.
   *
   * To be detected, a script needs the application's `LEADER_DATA_DIR` with embedded Raft, or its `LEADER_URL` on
   * PostgreSQL and etcd. If the script runs on another machine, the URLs in its `LEADER_MEMBERS` must include the
   * application's global route prefix.
   *
   * On PostgreSQL and etcd, a detected observer can become the leader once the application at its URL has been gone for
   * 30 s. A worker without HTTP that shares its URL with an HTTP application is also detected as an observer, unless
   * that application has `lead: false`. Give the worker its own `LEADER_URL` if it should take over quickly.
   */
  readonly observer?: boolean;
}

export interface CompletedGroup extends GroupOptions {
  /** True if `auth` is `'none'` only because neither `auth` nor `LEADER_SECRET` is set. */
  readonly isClosed: boolean;
  /** True if neither `members` nor `LEADER_MEMBERS` is set, so that this process knows only itself. */
  readonly lacksMembers?: boolean;
  readonly observer: boolean;
}

/** The number of entries after which `singleProcess()` compacts its log, which occupies the application's heap. */
const memoryEntriesMax = 2000;

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Fills in the options that the application omitted, from environment variables and defaults.
 *
 * @throws InvalidOptionsError if the member list or this member's id cannot be determined.
 */
export function completeGroup(
  settings: GroupSettings,
  environment: Environment = process.env,
  machine: string = hostname(),
): CompletedGroup {
  const given = (name: string): string | undefined => environment[name] || undefined;
  const observer = settings.observer ?? isTrue('LEADER_OBSERVER', given('LEADER_OBSERVER'));
  const pauseJobs = settings.pauseJobs ?? isTrue('LEADER_PAUSE_JOBS', given('LEADER_PAUSE_JOBS'));
  if (isSingleProcess(settings.engine))
    return {
      ...settings,
      ...inMemoryGroup(settings.name, 'local'),
      // There is no other process to observe, but a script must still run no jobs.
      ...(observer && { lead: false }),
      limits: { snapshotEveryEntries: memoryEntriesMax, ...settings.limits },
      pauseJobs,
      isClosed: false,
      observer: false,
    };
  const listed = settings.members ?? given('LEADER_MEMBERS');
  const members = membersOf(listed ?? soleMemberOf(settings, given, machine), settings.name);
  const ids = [...members, ...(settings.joining ? [settings.joining] : [])].map(({ id }) => id);
  const nodeId =
    settings.nodeId ??
    given('LEADER_NODE_ID') ??
    // An observer is not a member, so any member's id will do. Use the first.
    (ids.length === 1 || observer ? ids[0] : ids.find((id) => id === machine));
  if (nodeId === undefined || members.length === 0)
    throw new InvalidOptionsError(`Group ${settings.name}`, [
      members.length === 0
        ? 'members: set this option or LEADER_MEMBERS, for example a=http://10.0.0.1:3000,b=http://10.0.0.2:3000,c=http://10.0.0.3:3000. For a single process, as in development, use a=http://127.0.0.1:3000. In tests, use LeaderTestingModule'
        : `nodeId: set this option or LEADER_NODE_ID to one of ${ids.join(', ')} (the host name of this machine is ${machine})`,
    ]);
  const secret = given('LEADER_SECRET');
  return {
    ...settings,
    nodeId,
    members,
    dataDir: settings.dataDir ?? given('LEADER_DATA_DIR') ?? `data/leader-${encodeURIComponent(nodeId)}`,
    auth:
      settings.auth ??
      (secret === undefined ? 'none' : sharedSecret(secret, { second: given('LEADER_SECOND_SECRET') })),
    replaceSecret: settings.replaceSecret ?? isTrue('LEADER_REPLACE_SECRET', given('LEADER_REPLACE_SECRET')),
    pauseJobs,
    isClosed: settings.auth === undefined && secret === undefined,
    lacksMembers: listed === undefined,
    observer,
  };
}

function isTrue(name: string, value = 'false'): boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  throw new InvalidOptionsError('LeaderModule', [`${name}: must be true or false, got ${JSON.stringify(value)}`]);
}

/**
 * On PostgreSQL or etcd, a process need not know the other members. It lists only itself, by default under a unique id.
 */
function soleMemberOf(
  { engine, nodeId }: GroupSettings,
  given: (name: string) => string | undefined,
  machine: string,
): readonly MemberSettings[] {
  if (engine?.kind !== 'sharedLog') return [];
  const id = nodeId ?? given('LEADER_NODE_ID') ?? `${machine}-${randomBytes(3).toString('hex')}`;
  // The host names of a Kubernetes Deployment's pods do not resolve in DNS, so the IP address is used there.
  const host = given('KUBERNETES_SERVICE_HOST') === undefined ? machine : (ownAddress() ?? machine);
  return [{ id, url: given('LEADER_URL') ?? `http://${host}:${given('PORT') ?? '3000'}` }];
}

function ownAddress(): string | undefined {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return addresses.find(({ internal, family }) => !internal && family === 'IPv4')?.address;
}

function membersOf(members: readonly MemberSettings[] | string, group: string): readonly MemberOptions[] {
  const listed = typeof members === 'string' ? members.split(',').map((member) => parseMember(member, group)) : members;
  return listed.map((member) => ({ priority: 1, ...member }));
}

function parseMember(text: string, group: string): MemberSettings {
  const [, id, url] = /^\s*([^=\s]+)=(\S+)\s*$/.exec(text) ?? [];
  if (id !== undefined && url !== undefined) return { id, url };
  throw new InvalidOptionsError(`Group ${group}`, [
    `members: must be a comma-separated list of ID=URL, got ${JSON.stringify(text)}`,
  ]);
}
