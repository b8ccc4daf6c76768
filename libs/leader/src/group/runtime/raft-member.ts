import type { ReplicaId, StoredState } from '@quorumkit/raft';
import type { PartStore } from '../../log-store/part-store.js';
import { MissingParts } from '../snapshots/missing-parts.js';
import { SnapshotTaking } from '../snapshots/snapshot-taking.js';
import type { EngineHost, GroupEngine } from './group-engine.js';
import { openingOf } from './opening.js';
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
    const { store, peerIdentities } = this.ports;
    const stored = await store.open();
    host.opened();
    if (stored.snapshot !== undefined) host.recover(stored.snapshot, store.parts?.recovered ?? new Map());
    peerIdentities?.own.logged({ truncateFrom: undefined, entries: stored.entries });
    const opening = await openingOf(stored, {
      config: host.config,
      ports: this.ports,
      observer: host.observer,
      others: host.members().filter(({ id }) => id !== host.config.nodeId),
      isStopped: () => host.isStopped(),
      begins: (beganWith) => host.beganWith(beganWith),
    });
    if (host.isStopped()) return;
    if (opening.kind === 'ready') this.takePart(opening.stored, host);
    else this.takePartLater(opening.prepared, host).catch((error: unknown) => host.failed(error));
  }

  async close(): Promise<void> {
    await this.ports.transport.close();
    await this.ports.store.close();
  }

  private async takePartLater(prepared: Promise<StoredState | undefined>, host: EngineHost): Promise<void> {
    const stored = await prepared;
    if (stored !== undefined && !host.isStopped()) this.takePart(stored, host);
  }

  private takePart(stored: StoredState, host: EngineHost): void {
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
    return new MissingParts(host.parts.held, host.parts.persistence, {
      fetch,
      maxSnapshotBytes: host.config.raft.maxSnapshotBytes,
      deliver: (from, request) => driver.message(from, request),
      failed: (from, error) =>
        host.observer.problem?.(`a part of the snapshot from ${from} could not be fetched`, error),
    });
  }
}
