import type { ReplicaId, StoredState } from '@quorumkit/raft';
import type { PartStore } from '../../log-store/part-store.js';
import type { GroupMember } from '../../primitives/member.js';
import { MissingParts } from '../snapshots/missing-parts.js';
import { SnapshotTaking } from '../snapshots/snapshot-taking.js';
import { type QueryPeerHistory, decideFirstStart, isEmptyStore, prepareEmptyStore } from './first-start.js';
import type { EngineHost, GroupEngine } from './group-engine.js';
import { ReplicaDriver } from './replica-driver.js';
import type { RaftPorts } from './replica-ports.js';

/** The embedded Raft engine. The replica stores its own copy of the log, on which the members agree through Raft. */
export class RaftMember implements GroupEngine {
  readonly SnapshotTaker = SnapshotTaking;

  constructor(readonly ports: RaftPorts) {}

  get partStore(): PartStore | undefined {
    return this.ports.fetchPart && this.ports.store.parts;
  }

  async open(host: EngineHost): Promise<void> {
    const { store, peerIdentities, queryHistory } = this.ports;
    const { isJoining, firstStart } = host.config;
    const stored = await store.open();
    host.opened();
    if (stored.snapshot !== undefined) host.recover(stored.snapshot, store.parts?.recovered ?? new Map());
    peerIdentities?.own.logged({ truncateFrom: undefined, entries: stored.entries });
    if (!isEmptyStore(stored) || othersOf(host).length === 0) this.takePart(stored, host);
    else if (isJoining) this.takePart({ ...stored, storeId: await store.identify() }, host);
    else if (queryHistory === undefined || firstStart === 'assumeNew') this.takePart(stored, host);
    // The others may be waiting for this member to listen, so the startup does not wait for their responses.
    else this.queryPeersFirst(stored, host, queryHistory).catch((error: unknown) => host.failed(error));
  }

  async close(): Promise<void> {
    await this.ports.transport.close();
    await this.ports.store.close();
  }

  /** A member without stored Raft state must learn from the others whether the group is new or the state was lost. */
  private async queryPeersFirst(stored: StoredState, host: EngineHost, query: QueryPeerHistory): Promise<void> {
    const { store, clock, bootId = '' } = this.ports;
    const found = await decideFirstStart({
      others: othersOf(host),
      bootId,
      clock,
      query,
      isStopped: () => host.isStopped(),
      waiting: (silent) => host.observer.waitingForMembers?.(silent),
    });
    if (found.kind === 'stopped') return;
    if (found.kind === 'newGroup') host.beganWith(found.beganWith);
    else host.observer.storeLost?.(`${found.witness} has a log, this member's folder is empty`);
    this.takePart(await prepareEmptyStore(store, stored, found, host.config.raft.id), host);
  }

  private takePart(stored: StoredState, host: EngineHost): void {
    if (host.isStopped()) return;
    const { listener, observer, config } = host;
    const driver = new ReplicaDriver(
      { ...config.raft, driverHandsOver: true, slowFsyncMs: config.limits.slowFsyncMs },
      stored,
      this.ports,
      listener,
    );
    host.takePart(driver, { lostStore: stored.storeId !== undefined });
    const missing = this.missingParts(driver, host);
    this.ports.transport.open({
      message: (from, message) => {
        const admitted =
          message.kind === 'snapshotRequest' && missing !== undefined ? missing.admit(from, message) : message;
        if (admitted !== undefined) driver.message(from, admitted);
        else this.ports.transport.ignore?.(from, message.requestId);
      },
      peerGone: (peer) => driver.submit({ kind: 'peerGone', peer }),
      dropped: (event) => observer.messageDropped?.(event),
    });
    driver.start();
  }

  private missingParts(driver: ReplicaDriver, host: EngineHost): MissingParts | undefined {
    const { fetchPart } = this.ports;
    if (fetchPart === undefined) return undefined;
    const fetch = async (from: ReplicaId, name: string): Promise<Uint8Array> => {
      const member = host.members().find(({ id }) => id === from);
      if (member === undefined) throw new Error(`${from} is not a member`);
      return fetchPart(member, name);
    };
    return new MissingParts(host.parts, {
      fetch,
      maxSnapshotBytes: host.config.raft.maxSnapshotBytes,
      deliver: (from, request) => driver.message(from, request),
      failed: (from, error) =>
        host.observer.problem?.(`a part of the snapshot from ${from} could not be fetched`, error),
    });
  }
}

function othersOf(host: EngineHost): readonly GroupMember[] {
  return host.members().filter(({ id }) => id !== host.config.nodeId);
}
