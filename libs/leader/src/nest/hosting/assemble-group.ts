import { join } from 'node:path';
import { AddressLog } from '../../engines/shared-log/address-log.js';
import { GroupCensus, type IdentifiedEngine } from '../../engines/shared-log/group-census.js';
import { GroupOwner } from '../../engines/shared-log/group-owner.js';
import { memberCredentials, probeCredentials } from '../../engines/shared-log/member-credentials.js';
import { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';
import type { FitnessCheck } from '../../group/election/fitness.js';
import { IdentityFile } from '../../group/identity/identity-file.js';
import type { ColocatedApplicationCheck } from '../../group/observing/colocated-application-check.js';
import { colocatedMember } from '../../group/observing/colocated-member.js';
import type { GroupCalls } from '../../group/observing/group-calls.js';
import { ObserverEngine } from '../../group/observing/observer-engine.js';
import type { GroupConfig } from '../../group/options/parse-group-options.js';
import { partsOf } from '../../group/replicated-log/applied-state.js';
import { GroupReplica } from '../../group/runtime/group-replica.js';
import { RaftMember } from '../../group/runtime/raft-member.js';
import type { RaftPorts, ReplicaPorts, ReplicaUser } from '../../group/runtime/replica-ports.js';
import type { GroupJobs } from '../../jobs/group-jobs.js';
import type { JobLinks } from '../../jobs/job-links.js';
import { lastLeaderJobs } from '../../jobs/placement/last-leader-jobs.js';
import { DirectReports } from '../../jobs/reports/direct-reports.js';
import { OwnerProbe } from '../../jobs/reports/owner-probe.js';
import { StoredReports } from '../../jobs/reports/stored-reports.js';
import { DirectRequests } from '../../jobs/requests/direct-requests.js';
import { RequestLog } from '../../jobs/requests/request-log.js';
import { FileLogStore } from '../../log-store/file-log-store.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import type { Clock } from '../../primitives/clock.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import type { MemberOptions } from '../../primitives/member.js';
import { HttpMemberCalls } from '../../wire/calls/member-calls.js';
import { type SettledConfiguration, settledConfigurationOf } from '../../wire/calls/settled-configuration.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import type { AuthLookup, CallerAuth } from '../../wire/signing/signature.js';
import { HttpPeerTransport } from '../../wire/transport/http-peer-transport.js';
import type { MemberRejections } from '../../wire/transport/member-rejections.js';
import { peerStreamSecret } from '../../wire/transport/peer-stream.js';
import { type GroupDeclaration, configOf } from './group-declaration.js';
import type { MemberQueries } from './member-queries.js';
import { mainProgram } from './main-program.js';
import { missingSecretError } from './missing-secret.js';
import { placementPorts } from './placement-ports.js';

/** The objects that a group has in every mode, and that exist before it is assembled. */
export interface GroupParts {
  readonly clock: Clock;
  readonly bootId: string;
  /** See `Claimant.callId`. */
  readonly callId: string | undefined;
  readonly callerAuth: CallerAuth;
  readonly jobs: GroupJobs;
  readonly calls: GroupCalls;
  readonly queries: MemberQueries;
  readonly rejections: MemberRejections;
  readonly applicationCheck: ColocatedApplicationCheck;
  readonly isStarting: () => boolean;
}

/** A group that has been built for its mode, but has not started. */
export interface AssembledGroup {
  readonly config: GroupConfig;
  readonly replica: GroupReplica;
  readonly server?: SharedLogReplica;
  readonly credentials?: AuthLookup | undefined;
  readonly http?: HttpPeerTransport;
  readonly peerIdentities?: PeerIdentities;
  readonly census?: GroupCensus;
  readonly identityFile?: IdentityFile;
  /** Whether catching up needs other members, which can connect only after startup. */
  readonly needsPeers: boolean;
  isObserver(): boolean;
  /** Returns the members that this process can query. */
  members(): readonly MemberOptions[];
  /** Returns the member list that this process reports in its status. */
  configuration(): SettledConfiguration | null;
  start(): Promise<void>;
}

/** The properties of a group's mode that the rest of the module needs, some of them before the group is assembled. */
export interface GroupTraits {
  /** The engine, if a server stores the log. Other data of the process, such as fencing tokens, can go there too. */
  readonly server: SharedLogEngine | undefined;
  /** The folder of the log, if this process stores it on its own disk. */
  readonly logFolder?: string | undefined;
  /** Whether elections and jobs need calls between the members. Otherwise, they need only the server. */
  readonly membersCallEachOther: boolean;
  /** Whether other members open streams to this process, to send Raft messages. */
  readonly hasPeerStreams: boolean;
  /** Whether a member's URL reaches only that member. Otherwise, members may share a URL or have no listener. */
  readonly ownsUrl: boolean;
  /** Whether only the leader reports that it is not fit to lead. Otherwise, an unfit follower reports it too. */
  readonly reportsFitnessAsLeader: boolean;
}

export function traitsOf({ sharedLog: server, dataDir, ports }: GroupConfig): GroupTraits {
  const isRaft = server === undefined;
  return {
    server,
    logFolder: isRaft && ports.logStore === undefined ? dataDir : undefined,
    membersCallEachOther: isRaft,
    hasPeerStreams: isRaft && ports.transport === undefined,
    ownsUrl: isRaft,
    reportsFitnessAsLeader: isRaft,
  };
}

/** Chooses a group's mode, and builds the group: on PostgreSQL or etcd, on embedded Raft, or as an observer of Raft. */
export async function assembleGroup(
  declared: GroupDeclaration,
  parts: GroupParts,
  user: ReplicaUser,
): Promise<AssembledGroup> {
  const config = configOf(declared);
  if (config.sharedLog !== undefined) return onServer(config.sharedLog, declared, parts, user);
  const mayBeScript = declared.isStandalone && config.ports.logStore === undefined;
  const colocated = mayBeScript ? await colocatedMember(config, parts.calls) : undefined;
  if (colocated === undefined && declared.options.observer !== true) return onRaft(declared, parts, user);
  if (config.isClosed) throw missingSecretError(config.name, 'this process is an observer, which calls the members');
  const basePath = (colocated && splitMemberUrl(colocated).path) || declared.basePath;
  return asObserver(configOf({ ...declared, basePath }), parts, user);
}

/**
 * Returns the built-in fitness checks that keep an observer from leading. Only PostgreSQL and etcd need them, because
 * with embedded Raft an observer does not take part in elections.
 */
export function observerChecks({ options, isStandalone }: GroupDeclaration, parts: GroupParts): FitnessCheck[] {
  if (options.engine?.kind !== 'sharedLog') return [];
  if (options.observer === true)
    return [{ name: 'the check that neither the observer option nor LEADER_OBSERVER is set', run: () => false }];
  return isStandalone ? [parts.applicationCheck] : [];
}

function onServer(
  engine: SharedLogEngine,
  declared: GroupDeclaration,
  parts: GroupParts,
  user: ReplicaUser,
): AssembledGroup {
  const { clock, bootId, callId, callerAuth, jobs, calls, applicationCheck } = parts;
  const config = configOf(declared);
  const { name: group, auth } = config;
  const isObserver = declared.options.observer === true;
  const ownSecrets = auth === 'none' ? [] : auth.fingerprints;
  // An observer can never take over the group, so its secrets need not match the group's.
  const acceptedSecrets = isObserver || declared.options.replaceSecret === true ? undefined : ownSecrets;
  const probe = new OwnerProbe(calls, { id: config.nodeId, ownsUrl: false });
  const needsStateAtStart = isObserver || declared.isStandalone;
  const { peerIdentities, census } = identityOnServer(engine, config, parts, user);
  const addresses =
    callId === undefined || auth === 'none'
      ? undefined
      : new AddressLog(engine, group, () => (isObserving() ? undefined : { ...config.self, callId }));
  const server = new SharedLogReplica(
    {
      engine,
      clock,
      bootId,
      callId,
      callerAuth,
      addresses,
      acceptedSecrets,
      isObserver,
      needsStateAtStart,
      onlyJobs: declared.onlyJobs !== undefined,
      census,
      owner: new GroupOwner(engine, group, {
        program: mainProgram(),
        mayLead: declared.options.lead !== false,
        jobs: () => [...jobs.declarations.current.keys()],
        willObserve: async (leader) => declared.isStandalone && applicationCheck.follows(config.self, leader),
        lastLeaderJobs,
      }),
      isStarting: parts.isStarting,
      sighted: (...found) => probe.sighted(...found),
    },
    group,
  );
  const leaders = (): SharedLogReplica['leaders'] => server.leaders;
  const openReports = (): StoredReports =>
    new StoredReports({ engine, group, clock }, (report) => jobs.received(report));
  const extension = jobs.extension({
    bootId,
    probe,
    openReports: isObserver ? undefined : openReports,
    openRequests: (ports) => new RequestLog(ports, engine, server),
    readEnd: () => server.readEnd(),
    isLeaderReluctant: () => server.isLeaderReluctant,
    sawJobs: (...seen) => server.sawJobs(...seen),
  });
  const builtInChecks = observerChecks(declared, parts);
  const mayBeScript = builtInChecks.includes(applicationCheck);
  const isObserving = (): boolean => isObserver || (mayBeScript && applicationCheck.isObserver);
  const listed = config.members.length > 1 ? config.members : undefined;
  const placement = placementPorts(declared, callerAuth, peerIdentities, () => (isObserving() ? [] : listed));
  const replica = new GroupReplica(config, { clock, engine: server, builtInChecks, placement }, user, extension);
  return {
    config,
    replica,
    server,
    credentials: addresses ? memberCredentials({ config, callId, addresses, leaders }) : probeCredentials(leaders),
    peerIdentities,
    census,
    needsPeers: false,
    isObserver: isObserving,
    members: () => config.members,
    // On PostgreSQL and etcd, no process knows all members, and no client needs the list.
    configuration: () => null,
    start: async () => {
      await replica.start();
      if (mayBeScript && replica.isOpen) await applicationCheck.run();
      // Only now does a worker know that it is not a script. If the server is unavailable, opening the log joins later.
      if (mayBeScript && server.hasJoined) await Promise.allSettled([addresses?.join()]);
    },
  };
}

function identityOnServer(
  { identity }: IdentifiedEngine,
  { name, self, members }: GroupConfig,
  { clock, callerAuth }: GroupParts,
  { observer }: ReplicaUser,
): Pick<AssembledGroup, 'peerIdentities' | 'census'> {
  if (identity === undefined) return {};
  const { groupId, advice } = identity;
  const identities = new PeerIdentities(
    new GroupIdentity(groupId),
    self.url,
    () => clock.now(),
    (found) => observer.otherGroup?.({ ...found, advice: `${advice}.` }),
  );
  const calls = new HttpMemberCalls(name, callerAuth, () => identities.header);
  const peers = members.filter(({ id }) => id !== self.id);
  return { peerIdentities: identities, census: new GroupCensus({ peers, identities, advice, calls, clock }) };
}

function asObserver(config: GroupConfig, parts: GroupParts, user: ReplicaUser): AssembledGroup {
  const { clock, jobs, calls } = parts;
  // An observer stores no log, so it needs no snapshots.
  const limits = { ...config.limits, snapshotEveryEntries: 0, snapshotEveryBytes: 0 };
  const replica = new GroupReplica(
    { ...config, nodeId: `${config.nodeId}-observer`, limits },
    { clock, engine: new ObserverEngine(calls, clock, config.self) },
    user,
    jobs.extension(directJobLinks(config, parts)),
  );
  return {
    config,
    replica,
    needsPeers: false,
    isObserver: () => true,
    ...membersInLog(replica),
    start: () => replica.start(),
  };
}

async function onRaft(declared: GroupDeclaration, parts: GroupParts, user: ReplicaUser): Promise<AssembledGroup> {
  const config = configOf(declared);
  const { name, nodeId, self, members, dataDir, ports } = config;
  const { clock, bootId, jobs, calls } = parts;
  const { observer } = user;
  const identityFile = ports.logStore === undefined ? new IdentityFile(nodeFileOps, dataDir, name) : undefined;
  const stored = await identityFile?.read(nodeId);
  // Nothing waits for this write. The log store also reports a disk that rejects writes.
  const storeIdentity = (): void => {
    const groupId = identity.isSettled ? identity.id : undefined;
    identityFile
      ?.write({ member: nodeId, origin: identity.origin, groupId, bootId, url: self.url })
      .catch((error: unknown) =>
        observer.problem?.('the identity of this member could not be written to its folder', error),
      );
  };
  const onSettled = (groupId: string): void => {
    observer.groupFounded?.(groupId);
    storeIdentity();
  };
  const identity = new GroupIdentity(stored?.groupId, onSettled, stored?.origin);
  const network: Network =
    ports.transport === undefined ? overHttp(config, parts, user, identity) : { transport: ports.transport };
  const { http, peerIdentities } = network;
  const files = ports.decorate?.files?.(nodeFileOps);
  const store =
    ports.logStore ??
    new FileLogStore({
      onDamage: config.onDamage === 'refetch' ? 'setAside' : 'refuse',
      trace: (event) => {
        if (event.kind === 'setAside')
          observer.storeLost?.(`it was damaged and is kept in ${join(dataDir, event.folder)}: ${event.why}`);
      },
      dataDir,
      groupName: name,
      partsOf,
      ...(files && { files }),
      onFailure: (error) => replica.fail(error),
      onCondition: (condition) => replica.storeConditionChanged(condition),
    });
  const engine = new RaftMember({
    ...network,
    clock,
    bootId,
    store: ports.decorate?.store?.(store) ?? store,
    transport: ports.decorate?.transport?.(network.transport) ?? network.transport,
  });
  const voters = (): readonly MemberOptions[] => replica.members.filter(({ kind }) => kind === 'voter');
  const replica: GroupReplica = new GroupReplica(
    config,
    {
      ...network,
      ...engine.ports,
      engine,
      placement: http && placementPorts(declared, config.auth, peerIdentities, voters),
    },
    user,
    jobs.extension({
      ...directJobLinks(config, parts),
      openReports: http && ((sender) => new DirectReports(sender, calls)),
    }),
  );
  return {
    config,
    replica,
    http,
    peerIdentities,
    identityFile,
    needsPeers: members.length > 1 || config.isJoining,
    isObserver: () => false,
    ...membersInLog(replica),
    start: async () => {
      if (http !== undefined) await parts.queries.rejectSecondProcess(self, bootId);
      await replica.start();
      // After a membership change, only the log knows all members.
      if (config.isClosed && replica.members.length > 1) {
        await replica.stop();
        throw missingSecretError(name, 'its log lists several members, which call each other');
      }
      storeIdentity();
    },
  };
}

function membersInLog(replica: GroupReplica): Pick<AssembledGroup, 'members' | 'configuration'> {
  return {
    members: () => replica.members,
    configuration: () => (replica.status === undefined ? null : settledConfigurationOf(replica.running.status())),
  };
}

function directJobLinks({ nodeId }: GroupConfig, { bootId, calls }: GroupParts): JobLinks {
  const probe = new OwnerProbe(calls, { id: nodeId, ownsUrl: true });
  return { bootId, probe, openRequests: (ports) => new DirectRequests(ports) };
}

type Network = Omit<RaftPorts & ReplicaPorts, 'clock' | 'store' | 'engine'> & { readonly http?: HttpPeerTransport };

function overHttp(config: GroupConfig, parts: GroupParts, { observer }: ReplicaUser, identity: GroupIdentity): Network {
  const { name, nodeId, members, auth } = config;
  const { clock, bootId, queries } = parts;
  const peerIdentities = new PeerIdentities(
    identity,
    config.self.url,
    () => clock.now(),
    (found) => observer.otherGroup?.(found),
    members.length,
  );
  const http = new HttpPeerTransport({
    group: name,
    self: nodeId,
    members,
    auth,
    streamSecret: peerStreamSecret(auth, name),
    clock,
    bootId,
    peerIdentities,
    refusals: parts.rejections,
    onSecondProcess: (found) => observer.secondProcess?.(found),
    controlTimeoutMs: config.raft.electionTimeoutMaxMs,
  });
  return {
    http,
    transport: http,
    peerIdentities,
    queryHistory: (member) => queries.queryHistory(member),
    queryFitness: (member, needs) => queries.isFit(member, 2 * config.limits.fitnessTimeoutMs, needs),
    reach: (current) => http.reach(current),
    fetchPart: (member, part) => queries.snapshotPart(member, part),
  };
}
