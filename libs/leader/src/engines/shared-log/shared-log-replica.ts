import { randomUUID } from 'node:crypto';
import type { ReplicaId } from '@quorumkit/raft';
import { type Clock, type Timer, within } from '../../primitives/clock.js';
import type { EngineHost, GroupEngine, ServerSlowness } from '../../group/runtime/group-engine.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import { SharedSnapshotTaking } from '../../group/snapshots/shared-snapshot-taking.js';
import { messageOf } from '../../log-store/errors.js';
import { sharedRuns } from '../../primitives/shared-runs.js';
import { lastSlotOf } from '../../log-store/last-slot.js';
import type { CallerAuth } from '../../wire/signing/signature.js';
import type { AddressLog } from './address-log.js';
import type { GroupCensus } from './group-census.js';
import { type GroupOwner, OtherApplicationError } from './group-owner.js';
import { LeaderContact, type LeaderContactOptions } from './leader-contact.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { type Claimant, type LogRecord, decodeRecord } from './log-record.js';
import { InconsistentLogError, findBreak } from './log-consistency.js';
import { LostWritesError } from './lost-writes-error.js';
import { otherSchemaCheck } from './other-schema.js';
import { rejectOtherSecret } from './other-secret.js';
import { ServerHealth } from './server-health.js';
import { ServerWatch } from './server-watch.js';
import {
  type SharedLogEngine,
  type SharedLog,
  SharedLogRefusedError,
  UntrustedServerError,
  genesis,
} from '../../log-store/shared-log.js';
import { openUntraced } from '../../log-store/untraced-log.js';
import { SharedLogDriver } from './shared-log-driver.js';

export interface SharedLogMemberSettings {
  readonly engine: SharedLogEngine;
  readonly clock: Clock;
  readonly bootId: string;
  readonly callId?: string | undefined;
  /** Authenticates calls to other members in place of the group's `auth`. */
  readonly callerAuth?: CallerAuth;
  readonly addresses?: AddressLog | undefined;
  /** Fingerprints of this member's shared secrets. If set, opening the log checks that the group uses one of them. */
  readonly acceptedSecrets?: readonly string[] | undefined;
  readonly isObserver?: boolean;
  /** Whether the application works with the state as soon as startup ends, so that `open` must wait for a slow server. */
  readonly needsStateAtStart?: boolean;
  /** Whether the group only runs jobs, so that an unsuitable server is retried like an unreachable one. */
  readonly onlyJobs?: boolean;
  readonly census?: GroupCensus | undefined;
  readonly owner?: GroupOwner;
  /** Whether the group has only just started, so that a refusal fails the startup or ends the process. */
  readonly isStarting?: () => boolean;
  readonly sighted?: LeaderContactOptions['sighted'];
}

const openAgainMs = 1000;
/** The limit of the backoff for an unsuitable server, which usually needs an operator. */
const openAgainMsMax = 5000;
/** The delay after stored data has stopped a replica. Each attempt may read the whole log, and logs its failure. */
const unusableRetryMs = 30_000;
/** How long a slow server may delay the application's startup. */
const openWaitMs = 10_000;
/**
 * The maximum size of the commands in one log append. Even after encoding, an append stays below etcd's request limit
 * of 1.5 MiB.
 */
const batchBytesMax = 900_000;
const promptMs = 1000;

/** A replica that has no local log, and instead reads and writes the group's shared log on PostgreSQL or etcd. */
export class SharedLogReplica implements GroupEngine {
  readonly SnapshotTaker = SharedSnapshotTaking;
  indexAtOpen: number | undefined;
  private earlierFailure: Error | undefined;
  private readonly log: SharedLog;
  private readonly watch: ServerWatch;
  private timer: Timer | undefined;
  private retryMs = openAgainMs;
  private contact: LeaderContact | undefined;
  private driver: SharedLogDriver | undefined;
  private host: EngineHost | undefined;
  private prompts: GroupCalls | undefined;
  /** The position and record of the last log append that `readEnd` has found. */
  private end: { readonly slot: number; readonly record?: LogRecord } = genesis;
  private readonly health = new ServerHealth((problem) => this.host?.observer.serverHealth?.(problem));
  /** Set while this process is kept out of the group, which belongs to another application. */
  refusal: Error | undefined;

  constructor(
    private readonly settings: SharedLogMemberSettings,
    private readonly group: string,
  ) {
    this.log = openUntraced(settings.engine, group);
    this.watch = new ServerWatch(this.log, settings.clock, (message) => this.host?.observer.serverAdvice?.(message));
  }

  /**
   * Opens the log. If the server is unreachable or slow, this method continues in the background. It throws if the
   * server could lose acknowledged writes, unless the group only runs jobs.
   */
  async open(host: EngineHost): Promise<void> {
    this.host = host;
    host.opened();
    const { clock, needsStateAtStart } = this.settings;
    if (this.earlierFailure !== undefined && !(this.earlierFailure instanceof LostWritesError)) {
      this.health.responded('read', `the group's stored data is unusable: ${this.earlierFailure.message}`, clock.now());
      return this.retryAfter(host, unusableRetryMs);
    }
    const opening = this.beginOrRetry(host);
    if (needsStateAtStart === true) return opening;
    await within(clock, clock.now() + openWaitMs, opening, () => {
      this.health.responded('read', `opening the log has taken over ${openWaitMs} ms`, clock.now());
      opening.catch((error: unknown) => host.failed(error));
    });
  }

  /**
   * Declares that this replica replaces one that has failed. `open` then verifies the whole log first, and waits if the
   * data was unusable. The same data would otherwise stop one replica after another.
   */
  replaces(failure: Error): void {
    this.earlierFailure = failure;
  }

  get serverProblem(): string | undefined {
    const { problem } = this.health;
    if (problem === undefined) return this.refusal?.message ?? this.settings.census?.problem;
    return `${this.settings.engine.server} is unavailable to this group (${problem})`;
  }

  get slowness(): ServerSlowness | undefined {
    const { clock } = this.settings;
    const callMs = this.driver?.member.lease.adaptive.slowCallMs(clock.now());
    if (callMs === undefined) return undefined;
    return { callMs, description: `the log server is slow: a call has waited ${callMs} ms` };
  }

  async probeRead(sent: () => void): Promise<unknown> {
    if (this.log.probeRead !== undefined) return this.log.probeRead(sent);
    sent();
    return this.log.read(Number.MAX_SAFE_INTEGER, 1);
  }

  get leaderSeenWithinMs(): number {
    const { holdsPresence, leaseMs } = this.settings.engine;
    // Unless the leader holds a database session, only its next heartbeat shows that it is alive.
    const heartbeatMs = holdsPresence === true ? (this.log.withoutPresence?.leaseMs ?? 0) : leaseMs / 2;
    const statedMs = this.end.record?.by.presence === undefined ? (this.end.record?.by.leaseMs ?? 0) : 0;
    return Math.max(heartbeatMs, statedMs);
  }

  /** Whether a failover of the database could lose acknowledged writes; undefined if that is not known. */
  get risksLoss(): boolean | undefined {
    return this.watch.risksLoss;
  }

  async close(): Promise<void> {
    this.watch.stop();
    this.timer?.cancel();
    await this.settings.census?.close();
    await this.contact?.close();
    await this.prompts?.close();
    await this.settings.addresses?.close();
    await Promise.all([this.settings.owner?.close(), this.log.close()]);
  }

  /** Reports the jobs that the log contains. `isLeading` means that this process leads and has applied the log. */
  sawJobs(names: readonly string[], { isLeading }: { readonly isLeading: boolean }): void {
    this.settings.owner?.saw(names);
    if (isLeading) this.settings.owner?.lead(this.driver?.member.claimants.all ?? []);
  }

  /** The leader's process, or undefined if there is no leader or this process is the leader. */
  get leader(): Claimant | undefined {
    return this.contact?.leader;
  }

  /** Whether the log has been opened, and this process admitted to the group. */
  get hasJoined(): boolean {
    return this.driver !== undefined;
  }

  /** The leaders that this member has read of, beginning with the author of the log's last record. */
  get leaders(): readonly Claimant[] {
    const { lastAuthor = this.end.record?.by, claimants } = this.driver?.member ?? {};
    return [...(lastAuthor === undefined ? [] : [lastAuthor]), ...(claimants?.all ?? [])];
  }

  /** Whether the leader is another process that cannot serve, and leads only because no other process does. */
  get isLeaderReluctant(): boolean {
    return this.driver?.member.followed?.isReluctant === true;
  }

  /** The time since which no process has held the lease, or undefined if one may hold it. */
  get vacantSince(): number | undefined {
    return this.driver?.member.vacantSince;
  }

  /** Whether this process is an observer (not a member) and does not know the last leader's shared secret. */
  get hasOtherSecret(): boolean {
    const auth = this.host?.config.auth;
    const own = auth === 'none' ? [] : auth?.fingerprints;
    const theirs = (this.driver?.member.lastAuthor ?? this.end.record?.by)?.fingerprint;
    return this.settings.isObserver === true && theirs !== undefined && own?.includes(theirs) === false;
  }

  /**
   * Queries the database for the last log index, which covers every write that was acknowledged before the call.
   * Concurrent calls share their queries, because each fetches the last record, which can be large.
   */
  readonly readEnd: () => Promise<number> = sharedRuns(() => this.queryEnd());

  private async queryEnd(): Promise<number> {
    const last = await lastSlotOf(this.log, Math.max(this.end.slot, this.driver?.member.log.tail.slot ?? genesis.slot));
    if (last === undefined && this.driver !== undefined) {
      const { log } = this.driver.member;
      const error = new LostWritesError(log.describeLoss({ slot: log.tail.slot, id: 'nothing' }));
      if (this.host?.isStopped() === false) this.host.failed(error);
      throw error;
    }
    if (last !== undefined && last.slot > genesis.slot)
      this.end = { slot: last.slot, record: decodeRecord(last.record) };
    this.driver?.submit({ kind: 'woken' });
    const { first = 1, entries = [] } = this.end.record ?? {};
    return first + entries.length - 1;
  }

  private async beginOrRetry(host: EngineHost): Promise<void> {
    if ((await this.begin(host)) || host.isStopped()) return;
    this.retryAfter(host, this.retryMs);
  }

  private retryAfter(host: EngineHost, delayMs: number): void {
    const { clock } = this.settings;
    this.timer = clock.setTimer(clock.now() + delayMs, () => {
      this.beginOrRetry(host).catch((error: unknown) => host.failed(error));
    });
  }

  private async begin(host: EngineHost): Promise<boolean> {
    const { settings, health } = this;
    const { clock } = settings;
    try {
      await this.log.open();
      const snapshot = await this.log.loadSnapshot();
      this.end = { slot: Math.max(genesis.slot, (snapshot?.mark.slot ?? 0) - 1) };
      this.indexAtOpen = Math.max(await this.readEnd(), snapshot?.mark.index ?? 0);
      const { acceptedSecrets: accepted, engine } = settings;
      const through = this.earlierFailure ? this.end.slot : genesis.slot;
      const brokenSlot = await findBreak(this.log, { mark: snapshot?.mark, through });
      if (brokenSlot !== undefined)
        throw new InconsistentLogError(brokenSlot, this.group, engine.tablesOf?.(this.group));
      if (accepted !== undefined && this.end.record !== undefined)
        rejectOtherSecret(this.end.record.by, accepted, { group: this.group, server: engine.server });
      await settings.owner?.admit({ log: this.log, snapshot, lastLeader: this.end.record?.by }, settings);
      await settings.addresses?.join();
      this.refusal = undefined;
      health.responded('read', undefined, clock.now());
      if (this.log.created !== undefined) host.observer.tablesCreated?.(this.log.created);
      for (const message of this.log.advice ?? []) host.observer.serverAdvice?.(message);
      if (!host.isStopped()) this.takePart(host, snapshot);
      return true;
    } catch (error) {
      if (host.isStopped()) return false;
      const isFirstAttempt = this.timer === undefined && this.earlierFailure === undefined;
      const mayWait = settings.onlyJobs === true && !(isFirstAttempt && error instanceof UntrustedServerError);
      const isUnsuitable = error instanceof SharedLogRefusedError || error instanceof InvalidOptionsError;
      this.retryMs = isUnsuitable ? Math.min(2 * this.retryMs, openAgainMsMax) : openAgainMs;
      const isRefused = error instanceof OtherApplicationError;
      if (isRefused ? settings.isStarting?.() : isUnsuitable && !mayWait) {
        await Promise.all([settings.owner?.close(), settings.addresses?.close(), this.log.close()]);
        throw error;
      }
      health.responded('read', isRefused ? undefined : messageOf(error), clock.now());
      if (isRefused && !this.refusal) host.observer.problem?.('this process neither leads nor schedules', error);
      if (isRefused) this.refusal = error;
      return false;
    }
  }

  private takePart(host: EngineHost, snapshot: Awaited<ReturnType<SharedLog['loadSnapshot']>>): void {
    const { engine, clock, bootId, callId, callerAuth, sighted, census } = this.settings;
    const { name, auth, self, members, raft } = host.config;
    const contact = new LeaderContact({
      group: name,
      auth: callerAuth ?? auth,
      clock,
      sighted,
      gone: (peer) => driver.submit({ kind: 'peerGone', peer: peer as ReplicaId }),
    });
    this.contact = contact;
    const fingerprint = auth === 'none' ? undefined : auth.fingerprints?.[0];
    const times = engine.holdsPresence === true ? this.log.withoutPresence : undefined;
    const { id, url, priority } = self;
    const { applicationSchema: schema } = engine;
    const checkSchema = otherSchemaCheck(schema, (message) => host.observer.serverAdvice?.(message));
    checkSchema(this.end.record?.by);
    const driver = new SharedLogDriver(
      {
        self: { id, url, priority, bootId, callId, fingerprint, schema, pollMs: times?.pollMs },
        leaseMs: times?.leaseMs ?? engine.leaseMs,
        leaseMsMax: engine.leaseMsMax,
        startWaitMs: members.filter(({ priority }) => priority > self.priority).length * (raft.priorityWaitMs ?? 0),
        batchBytesMax,
        queueBytesMax: raft.maxUncommittedBytes,
        random: Math.random,
        newSlotId: randomUUID,
      },
      snapshot,
      {
        clock,
        log: this.log,
        health: this.health,
        contact: {
          follow: (leader) => {
            checkSchema(leader);
            contact.follow(leader);
          },
        },
        holdsPresence: engine.holdsPresence,
        advise: (message) => host.observer.serverAdvice?.(message),
      },
      host.listener,
    );
    this.driver = driver;
    host.takePart(driver, { lostStore: false });
    census?.start(() => driver.setOutnumbered(!census.mayLead));
    driver.start(this.end.slot);
    this.watch.start();
    this.promptLeader(host);
  }

  /**
   * Requests a read index, which makes the leader write to the log immediately. This member then sees that the leader
   * uses the same database without waiting for a heartbeat. The request changes nothing if it reaches the leader of
   * another database.
   */
  private promptLeader({ config }: EngineHost): void {
    const { record } = this.end;
    if (record === undefined || record.kind === 'release') return;
    const calls = (this.prompts = new GroupCalls(config.name, this.settings.callerAuth ?? config.auth));
    void Promise.allSettled([calls.prompt(record.by, promptMs).finally(() => calls.close())]);
  }
}
