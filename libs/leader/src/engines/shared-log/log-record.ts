import type { Entry, LogIndex, Term } from '@quorumkit/raft';
import { retainedEntryData } from '../../primitives/entry-memory.js';
import type { Presence, SlotId } from '../../log-store/shared-log.js';

/** The description that a member writes into the log about itself when it claims leadership. */
export interface Claimant {
  readonly id: string;
  readonly url: string;
  readonly priority: number;
  /** Identifies the member's process. It changes with each start. */
  readonly bootId: string;
  /** The random ID from which the tokens for calls to this process are derived. 0.11.0 and a custom `auth` have none. */
  readonly callId?: string | undefined;
  /** How long followers wait for this leader's lease, in ms. Records written by 0.1.2 and earlier do not have it. */
  readonly leaseMs?: number;
  /**
   * How often followers poll the log, in ms. A leader behind a pooler sets it to reduce the load on the server. When it
   * steps down, its successor may take that long to notice.
   */
  readonly pollMs?: number | undefined;
  /** A database session that ends with the member's process. If set, the leader lease ends with that session. */
  readonly presence?: Presence;
  /** A public identifier of the secret that signs the member's calls. See `CallAuthenticator.fingerprints`. */
  readonly fingerprint?: string | undefined;
  /** The member's `SharedLogEngine.applicationSchema`. Older records do not have it. */
  readonly schema?: string | undefined;
  /** Set if the member cannot serve, and leads only because no other process claimed leadership. */
  readonly isReluctant?: true;
}

/**
 * The record at one position (slot) of the log that PostgreSQL or etcd stores.
 *
 * - `claim`: the member `by` is the leader from this slot on.
 * - `entries`: log entries from the leader. A record without entries is a heartbeat.
 * - `release`: the leader has given up leadership, and the member `to` may claim the log immediately. If `to` is
 *   undefined, any member may.
 */
export type LogRecord = {
  readonly term: number;
  /** The leader of this term. */
  readonly by: Claimant;
  /** The id of the previous record. If the database loses a write, readers detect it as a break in this chain. */
  readonly after: SlotId;
  /** The index of the record's first entry or, if it has none, of the next entry to be appended. */
  readonly first: number;
  readonly entries: readonly Entry[];
} & ({ readonly kind: 'claim' | 'entries' } | { readonly kind: 'release'; readonly to: string | undefined });

interface Head {
  readonly v: 1;
  readonly kind: LogRecord['kind'];
  readonly term: number;
  readonly after: SlotId;
  readonly first: number;
  readonly by: Claimant;
  readonly to?: string;
  readonly kinds: readonly Entry['kind'][];
  readonly bytes: readonly number[];
}

const lengthBytes = 4;

/** Encodes a record as the length of its header, the header in JSON, and the data of all its entries. */
export function encodeRecord(record: LogRecord): Uint8Array {
  const { kind, term, by, after, first, entries } = record;
  const head: Head = {
    v: 1,
    kind,
    term,
    after,
    first,
    by,
    ...(record.kind === 'release' && record.to !== undefined && { to: record.to }),
    kinds: entries.map((entry) => entry.kind),
    bytes: entries.map(({ data }) => data.length),
  };
  const text = Buffer.from(JSON.stringify(head));
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt32BE(text.length);
  return Buffer.concat([length, text, ...entries.map(({ data }) => data)]);
}

/** @throws Error if the bytes are not a valid record, or are a record of a later version. */
export function decodeRecord(bytes: Uint8Array): LogRecord {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const start = lengthBytes + buffer.readUInt32BE(0);
  const head = JSON.parse(buffer.toString('utf8', lengthBytes, start)) as Head;
  if (head.v !== 1)
    throw new Error(`The log has records of version ${String(head.v)}, but this release can only read version 1.`);
  let at = start;
  const entries = head.bytes.map((length, offset): Entry => {
    const data = retainedEntryData(buffer.subarray(at, (at += length)));
    const kind = head.kinds[offset] ?? 'command';
    return { index: (head.first + offset) as LogIndex, term: head.term as Term, kind, data };
  });
  const { kind, term, by, after, first } = head;
  const common = { term, by, after, first, entries };
  return kind === 'release' ? { ...common, kind, to: head.to } : { ...common, kind };
}
