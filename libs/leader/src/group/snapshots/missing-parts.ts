import { crc32 } from 'node:zlib';
import type { ReplicaId } from '@quorumkit/raft';
import type { SnapshotRequest } from '@quorumkit/raft/internal';
import { partsOf } from '../replicated-log/applied-state.js';
import type { HeldParts } from './held-parts.js';
import { partNameOf } from '../../log-store/part-name.js';
import type { Parts } from '../../log-store/part-store.js';

/**
 * Fetches a part from the member that is sending a snapshot. Rejects if that member lacks the part or does not respond.
 */
export type FetchPart = (from: ReplicaId, name: string) => Promise<Uint8Array>;

const nothing = new Uint8Array();

interface Incoming {
  /** The request with the most recently received chunk. */
  request: SnapshotRequest;
  /** The bytes of the snapshot received so far. They are released once the names of its parts are known. */
  data: Uint8Array;
  received: number;
  /** The names of the snapshot's parts. Undefined until the whole snapshot has been received. */
  names: readonly string[] | undefined;
  parts: 'missing' | 'fetching' | 'here';
}

export interface MissingPartsOwner {
  readonly fetch: FetchPart;
  /** The replica rejects a snapshot that is larger than this. */
  readonly maxSnapshotBytes: number;
  readonly deliver: (from: ReplicaId, request: SnapshotRequest) => void;
  readonly failed: (from: ReplicaId, error: unknown) => void;
}

/**
 * Intercepts the chunks of an incoming snapshot, and withholds the last chunk from the replica until every part that
 * the snapshot refers to is on the local disk. If the leader resends that chunk in the meantime, the newest request is
 * delivered.
 */
export class MissingParts {
  private incoming: Incoming | undefined;

  constructor(
    private readonly held: HeldParts,
    private readonly owner: MissingPartsOwner,
  ) {}

  /**
   * Returns the request to pass to the replica now, or undefined if the chunk is withheld and will be delivered later.
   */
  admit(from: ReplicaId, request: SnapshotRequest): SnapshotRequest | undefined {
    if (request.totalBytes > this.owner.maxSnapshotBytes) return request;
    const incoming = this.incomingOf(request);
    if (request.offset === incoming.received && request.offset + request.chunk.length <= incoming.data.length) {
      incoming.data.set(request.chunk, request.offset);
      incoming.received += request.chunk.length;
    }
    if (request.offset + request.chunk.length < request.totalBytes) return request;
    if (incoming.names === undefined) {
      if (crc32(incoming.data) !== request.checksum) {
        this.incoming = undefined;
        return fromTheStart(request);
      }
      incoming.names = namesIn(incoming.data);
      incoming.data = nothing;
    }
    if (incoming.names.length === 0) return request;
    if (incoming.parts === 'missing') this.complete(from, incoming, incoming.names);
    return incoming.parts === 'here' ? request : undefined;
  }

  private incomingOf(request: SnapshotRequest): Incoming {
    const about = this.incoming?.request;
    const isSame =
      about?.snapshotIndex === request.snapshotIndex &&
      about.snapshotTerm === request.snapshotTerm &&
      about.totalBytes === request.totalBytes &&
      about.checksum === request.checksum;
    if (!isSame || this.incoming === undefined)
      this.incoming = {
        request,
        data: new Uint8Array(request.totalBytes),
        received: 0,
        names: undefined,
        parts: 'missing',
      };
    this.incoming.request = request;
    return this.incoming;
  }

  private complete(from: ReplicaId, incoming: Incoming, names: readonly string[]): void {
    incoming.parts = 'fetching';
    this.collect(from, names).then(
      (parts) => {
        this.held.offer(parts);
        incoming.parts = 'here';
        if (this.incoming === incoming) this.owner.deliver(from, incoming.request);
      },
      (error: unknown) => {
        // Fetching or saving a snapshot part failed. It is retried when the leader resends the last chunk.
        incoming.parts = 'missing';
        this.owner.failed(from, error);
      },
    );
  }

  private async collect(from: ReplicaId, names: readonly string[]): Promise<Parts> {
    const parts = new Map<string, Uint8Array>();
    for (const name of names) {
      const bytes = this.held.find(name) ?? (await this.owner.fetch(from, name));
      if (partNameOf(bytes) !== name)
        throw new Error(`${from} sent the wrong content for part ${name} of its snapshot`);
      parts.set(name, bytes);
      // Store each snapshot part immediately, so that an interrupted transfer resumes where it stopped.
      this.held.offer(parts);
      await this.held.save(new Map([[name, bytes]]));
    }
    // Save all snapshot parts again: some may have been deleted meanwhile because another snapshot replaced this one.
    await this.held.save(parts);
    return parts;
  }
}

/**
 * Alters a chunk's checksum so that the Raft replica sees a new snapshot and requests it from the first byte. This is
 * needed because, if another snapshot was sent in between, the replica may have chunks that `MissingParts` has dropped.
 */
function fromTheStart(request: SnapshotRequest): SnapshotRequest {
  return { ...request, checksum: (request.checksum ^ 1) >>> 0 };
}

/**
 * Returns the names of the parts that a snapshot refers to. For an unreadable snapshot, it returns none and leaves the
 * error to the restore.
 */
function namesIn(data: Uint8Array): readonly string[] {
  try {
    return partsOf(data);
  } catch {
    return [];
  }
}
