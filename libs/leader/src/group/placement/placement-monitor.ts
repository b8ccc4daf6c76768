import { checkIntervalOn, type Timer } from '../../primitives/clock.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { Measurements, PeerAddress } from '../../wire/calls/measurements.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import { advantage, betterConnected, type PlacementView, slowCallMs, slowReadMs } from './better-placed.js';
import { CallTimer } from './call-timer.js';
import { alertIntervalMs, MeasuredPeer, type MeasurementChannel } from './measured-peer.js';
import { OwnDelays } from './own-delays.js';
import { type PlacementDecision, PlacementPolicy } from './placement-policy.js';

const tickMs = 250;
/** Without a member list, the leader and this many of its followers stand for the group. */
const unlistedPeersMax = 4;
const unlistedPeerMemoryMs = 10_000;

export interface PlacementPorts {
  /** Returns the voters including this member, or undefined if the group has no member list. */
  voters(): readonly MemberOptions[] | undefined;
  connect(peer: PeerAddress): MeasurementChannel;
  /** Returns the CPU time that this process has used. */
  cpuMs(): number;
}

/**
 * Measures how quickly this member reaches the others and the log server, and exchanges the results with them. Both
 * sides call, because a leader whose address is unreachable learns that only from the responses to its own calls.
 */
export class PlacementMonitor {
  private readonly peers = new Map<string, MeasuredPeer>();
  private readonly read = new CallTimer();
  private readonly fitnessCheck = new CallTimer();
  private readonly delays = new OwnDelays();
  private readonly policy = new PlacementPolicy();
  /** The last known leader. One that repeatedly loses and regains its lease is still being judged in between. */
  private leader: PeerAddress | undefined;
  private canLead = false;
  private timer: Timer | undefined;

  constructor(
    private readonly replica: GroupReplica,
    private readonly ports: PlacementPorts,
    private readonly act: (decision: PlacementDecision) => void,
  ) {}

  start(delayMs = tickMs): void {
    const { clock } = this.replica.ports;
    const dueAt = clock.now() + checkIntervalOn(clock, delayMs);
    this.timer = clock.setTimer(dueAt, () => {
      const now = clock.now();
      this.delays.ticked({ at: now, lateMs: now - dueAt, cpuMs: this.ports.cpuMs() });
      // A timer is late only by the rest of the turn in which it falls due, so a short one measures a whole turn.
      this.start(this.delays.isBusy && delayMs === tickMs ? 1 : tickMs);
      if (this.replica.reluctance !== 'starting' && this.replica.reluctance !== 'stopping') this.tick(now);
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.setPeers([]);
  }

  /** Handles another member's call, and returns the response. */
  exchange(theirs: Measurements): Measurements {
    if (this.timer !== undefined && this.isLeader && this.isUnlisted) this.admit(theirs);
    this.peers.get(theirs.id)?.received(theirs);
    return this.own();
  }

  own(): Measurements {
    const { config, slowness, ports, reluctance, extension } = this.replica;
    const leaderJobs = reluctance === undefined ? extension.workload?.leaderJobs : undefined;
    const now = ports.clock.now();
    return {
      id: config.self.id,
      url: config.self.url,
      peers: [...this.peers.values()].map(({ address, callMs, outcome }) => ({
        ...address,
        callMs,
        isRefused: outcome === 'failed' || undefined,
      })),
      serverCallMs: slowness?.callMs,
      // Behind a busy pooler, the latest read of some follower is often quick by chance.
      serverReadMs: this.isLeader ? this.read.ms(now, slowReadMs) : this.read.reliableMs(now, slowReadMs),
      canLead: this.canLead && leaderJobs !== 'missing',
      leaderJobs,
      priority: config.self.priority,
    };
  }

  get stallMs(): number | undefined {
    return this.delays.stallMs;
  }

  /** Whether a member would have to hand leadership over again. */
  isPoorlyConnected(id: string): boolean {
    return betterConnected(id, { ...this.view(), busyMs: 0 }).length > 0;
  }

  private get isLeader(): boolean {
    return this.leader?.id === this.replica.config.self.id;
  }

  private get isUnlisted(): boolean {
    return this.ports.voters() === undefined;
  }

  private view(): PlacementView {
    const listed = new Map(this.ports.voters()?.map(({ id, priority }) => [id, priority]));
    const received = [...this.peers.values()].flatMap(({ report }) => report ?? []);
    const reports = [this.own(), ...received].map((each) => ({
      ...each,
      priority: listed.get(each.id) ?? each.priority,
    }));
    return { reports, memberCount: this.peers.size + 1, busyMs: this.delays.busyMs };
  }

  private tick(now: number): void {
    const { replica, leader: previous } = this;
    this.leader = replica.members.find(({ id }) => id === replica.status?.leader) ?? previous;
    if (previous !== undefined && this.isLeader && this.isUnlisted) this.inheritPeers(previous);
    this.setPeers(this.ports.voters() ?? this.unlistedPeers(now));
    if (this.peers.size === 0) return;
    const view = this.view();
    const isAlert = isSlow(this.leader?.id, view);
    for (const peer of this.peers.values()) void peer.exchangeIfDue(() => this.own(), { isAlert });
    if (!this.needsRead(view)) this.read.forget();
    else if (this.read.begin(now, alertIntervalMs)) void this.measureRead();
    if (this.isLeader) this.canLead = false;
    // Without a member list, the leader must choose a possible successor while it can still be called.
    else if (!isAlert) this.canLead = this.isUnlisted && replica.reluctance === undefined;
    else if (this.fitnessCheck.begin(now, alertIntervalMs)) void this.checkFitness();

    const { workload } = replica.extension;
    const [oldestRun] = workload?.activeRuns ?? [];
    const decision = this.policy.decide(now, {
      ...view,
      self: replica.config.self.id,
      leader: this.leader?.id,
      mayHandOver: replica.status?.role === 'leader' && !replica.leadership.isReleased,
      isIsolated: this.isIsolated(),
      hasStalled: this.delays.hasStalled,
      hasJobs: workload?.hasJobs === true,
      oldestRun,
    });
    if (decision !== undefined) this.act(decision);
  }

  /** With embedded Raft, an isolated leader loses its quorum. Without a member list, the others may have left. */
  private isIsolated(): boolean {
    const peers = [...this.peers.values()];
    if (this.replica.ports.engine.probeRead === undefined || this.isUnlisted) return false;
    return peers.length > 1 && peers.every(({ outcome, report }) => outcome === 'silent' && report === undefined);
  }

  /** The leader reads only if a follower is quick, because behind a busy pooler each read delays its next renewal. */
  private needsRead({ reports }: PlacementView): boolean {
    const leaderMs = reports.find(({ id }) => id === this.leader?.id)?.serverCallMs;
    if (!this.isLeader) return leaderMs !== undefined || this.replica.slowness !== undefined;
    const followers = reports.filter(({ id }) => id !== this.leader?.id);
    return (
      leaderMs !== undefined && followers.some(({ serverReadMs = Infinity }) => advantage * serverReadMs <= leaderMs)
    );
  }

  private async measureRead(): Promise<void> {
    const { clock, engine } = this.replica.ports;
    // The engine reports failures. A member whose reads fail has an obstacle, and so cannot lead.
    await Promise.allSettled([engine.probeRead?.(() => this.read.sent(clock.now()))]);
    this.read.ended(clock.now());
  }

  private async checkFitness(): Promise<void> {
    const { replica } = this;
    const unfitReason = await replica.unfitReason();
    const { kind = 'noLeader' } = replica.obstacle() ?? {};
    this.canLead = unfitReason === undefined && kind === 'noLeader';
    this.fitnessCheck.ended(replica.ports.clock.now());
  }

  /** A caller replaces a silent peer. It replaces any peer if it is the best possible successor. */
  private admit(caller: Measurements): void {
    if (this.peers.has(caller.id) || caller.url === this.replica.config.self.url) return;
    const peers = [...this.peers.values()];
    const isNeeded =
      caller.canLead && !peers.some(({ latest }) => latest?.canLead && latest.priority >= caller.priority);
    const silent = peers.filter(({ report }) => report === undefined);
    const responding = peers.filter((peer) => !silent.includes(peer));
    if (isNeeded || responding.length < unlistedPeersMax)
      this.setPeers([...[...silent, ...responding].map(({ address }) => address), caller].slice(-unlistedPeersMax));
  }

  /** A new leader that cannot be called would otherwise know no member but its predecessor. */
  private inheritPeers(predecessor: PeerAddress): void {
    for (const address of this.peers.get(predecessor.id)?.latest?.peers ?? [])
      if (this.peers.size < unlistedPeersMax) this.addPeer(address);
  }

  /** The leader keeps the followers that call it, and these followers call each other. The rest call only the leader. */
  private unlistedPeers(now: number): readonly PeerAddress[] {
    const { leader } = this;
    const known = [...this.peers.values()].filter(({ receivedAt }) => now - receivedAt < unlistedPeerMemoryMs);
    if (leader === undefined || this.isLeader) return known.map(({ address }) => address);
    const chosen = this.peers.get(leader.id)?.report?.peers;
    if (chosen === undefined) return [leader, ...known.map(({ address }) => address)];
    return chosen.some(({ id }) => id === this.replica.config.self.id) ? [leader, ...chosen] : [leader];
  }

  private setPeers(addresses: readonly PeerAddress[]): void {
    for (const [id, peer] of this.peers) {
      if (addresses.find((address) => address.id === id)?.url === peer.address.url) continue;
      peer.channel.close();
      this.peers.delete(id);
    }
    for (const address of addresses) this.addPeer(address);
  }

  private addPeer({ id, url }: PeerAddress): void {
    const { config, ports } = this.replica;
    // Processes that share a URL cannot be told apart, and share their machine's faults.
    if (id === config.self.id || url === config.self.url || this.peers.has(id)) return;
    this.peers.set(id, new MeasuredPeer({ id, url }, this.ports.connect({ id, url }), ports.clock));
  }
}

/** Whether the leader's calls to the server are slow, or its links to more than one member. */
function isSlow(leader: string | undefined, { reports }: PlacementView): boolean {
  const slowLinks = reports.flatMap(({ id: from, peers }) =>
    peers.flatMap(({ id: to, callMs = 0 }) =>
      callMs >= slowCallMs && [from, to].includes(leader ?? '') ? [from, to] : [],
    ),
  );
  return (
    new Set(slowLinks).size > 2 || reports.some(({ id, serverCallMs }) => id === leader && serverCallMs !== undefined)
  );
}
