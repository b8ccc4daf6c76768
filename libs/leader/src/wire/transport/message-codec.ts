import {
  type Configuration,
  type Entry,
  type Envelope,
  type LogIndex,
  type Message,
  type ReplicaId,
  type Term,
  decodeConfiguration,
  encodeConfiguration,
} from '@quorumkit/raft';
import { type AppendRequest, unreachable } from '@quorumkit/raft/internal';
import { retainedEntryData } from '../../primitives/entry-memory.js';
import { FrameReader, FrameWriter, MalformedMessageError } from './byte-frame.js';

/*
 * The binary format of a message. Numbers are big-endian, and sizes are in bytes:
 *
 *   'Q' version kind from to requestId:8 term:8 …fields of the kind
 *
 * Version 2 appends data to version 1 that is needed only after a group has changed its members: the store id:8 in a
 * response or a heartbeat, and the configuration (length:4) in a snapshot. Messages without this data remain version 1,
 * so that a group can be upgraded one replica at a time.
 *
 * `from` and `to` are short strings (length:1). An entry is term:8 kind:1 length:4 data. Its index is derived from
 * prevLogIndex, so a frame cannot express a gap. There is no checksum, because TCP has one and entries have their own
 * on disk.
 */
const magic = 0x51;
const version = 1;
const extendedVersion = 2;

const kinds = [
  'preVoteRequest',
  'preVoteResponse',
  'voteRequest',
  'voteResponse',
  'appendRequest',
  'appendResponse',
  'heartbeatRequest',
  'heartbeatResponse',
  'snapshotRequest',
  'snapshotResponse',
  'timeoutNowRequest',
  'timeoutNowResponse',
] as const satisfies readonly Message['kind'][];
const kindCodes = new Map<Message['kind'], number>(kinds.map((kind, code) => [kind, code]));

const entryKinds = ['command', 'noop', 'membership'] as const satisfies readonly Entry['kind'][];
const entryHeaderBytes = 8 + 1 + 4;
/** The size of the largest message, which is a snapshot request, without its ids, chunk and configuration. */
const fixedBytesMax = 65;

const hasMatch = 1;
const hasConflict = 2;
const hasConflictTerm = 4;

function writeBody(frame: FrameWriter, message: Message): FrameWriter {
  switch (message.kind) {
    case 'preVoteRequest':
      return frame.u53(message.lastLogIndex).u53(message.lastLogTerm);
    case 'voteRequest':
      return frame.u53(message.lastLogIndex).u53(message.lastLogTerm).u8(Number(message.leadershipTransfer));
    case 'preVoteResponse':
    case 'voteResponse':
      return frame.u8(Number(message.granted));
    case 'appendRequest':
      frame.u53(message.prevLogIndex).u53(message.prevLogTerm).u53(message.commitIndex).u32(message.entries.length);
      for (const entry of message.entries) frame.u53(entry.term).u8(entryKinds.indexOf(entry.kind)).bytes32(entry.data);
      return frame;
    case 'appendResponse': {
      const { matchIndex, conflict } = message;
      frame.u8(
        (matchIndex === undefined ? 0 : hasMatch) |
          (conflict === undefined ? 0 : hasConflict) |
          (conflict?.term === undefined ? 0 : hasConflictTerm),
      );
      if (matchIndex !== undefined) frame.u53(matchIndex);
      if (conflict !== undefined) frame.u53(conflict.index);
      if (conflict?.term !== undefined) frame.u53(conflict.term);
      return frame;
    }
    case 'heartbeatRequest':
      return frame.u53(message.commitIndex);
    case 'snapshotRequest':
      return frame
        .u53(message.snapshotIndex)
        .u53(message.snapshotTerm)
        .u53(message.offset)
        .u53(message.totalBytes)
        .u32(message.checksum)
        .bytes32(message.chunk);
    case 'snapshotResponse':
      return frame.u53(message.nextOffset);
    case 'heartbeatResponse':
    case 'timeoutNowRequest':
    case 'timeoutNowResponse':
      return frame;
    default:
      return unreachable(message);
  }
}

function readExtension(frame: FrameReader, message: Message): Message {
  switch (message.kind) {
    case 'snapshotRequest':
      return { ...message, configuration: configuration(frame) };
    case 'heartbeatRequest':
    case 'preVoteResponse':
    case 'voteResponse':
    case 'appendResponse':
    case 'heartbeatResponse':
    case 'snapshotResponse':
    case 'timeoutNowResponse':
      return { ...message, storeId: frame.u53() };
    default:
      throw new MalformedMessageError(`a ${message.kind} has no extension`);
  }
}

function configuration(frame: FrameReader): Configuration {
  const bytes = frame.bytes32();
  try {
    return decodeConfiguration(bytes);
  } catch {
    throw new MalformedMessageError('its configuration is not valid');
  }
}

export function encodeEnvelope({ from, to, message }: Envelope): Buffer {
  const entries = message.kind === 'appendRequest' ? message.entries : [];
  const snapshot = message.kind === 'snapshotRequest' ? message : undefined;
  const configuration = snapshot?.configuration && encodeConfiguration(snapshot.configuration);
  const storeId = 'storeId' in message ? (message.storeId ?? 0) : 0;
  const dataBytes = entries.reduce(
    (sum, { data }) => sum + entryHeaderBytes + data.length,
    snapshot?.chunk.length ?? 0,
  );
  const frame = new FrameWriter(
    fixedBytesMax + Buffer.byteLength(from + to) + dataBytes + (configuration?.length ?? 0),
  );
  frame
    .u8(magic)
    .u8(configuration === undefined && storeId === 0 ? version : extendedVersion)
    .u8(kindCodes.get(message.kind) as number)
    .shortString(from)
    .shortString(to)
    .u53(message.requestId)
    .u53(message.term);
  writeBody(frame, message);
  if (configuration !== undefined) frame.bytes32(configuration);
  if (storeId !== 0) frame.u53(storeId);
  return frame.done();
}

const index = (frame: FrameReader): LogIndex => frame.u53() as LogIndex;
const term = (frame: FrameReader): Term => frame.u53() as Term;

function readAppend(frame: FrameReader, requestId: number, messageTerm: Term): AppendRequest {
  const prevLogIndex = index(frame);
  const prevLogTerm = term(frame);
  const commitIndex = index(frame);
  const count = frame.u32();
  const entries: Entry[] = [];
  for (let offset = 0; offset < count; offset++) {
    const entryTerm = term(frame);
    const kind = entryKinds[frame.u8()];
    if (kind === undefined) throw new MalformedMessageError('unknown entry kind');
    const data = retainedEntryData(frame.bytes32());
    entries.push({ index: (prevLogIndex + 1 + offset) as LogIndex, term: entryTerm, kind, data });
  }
  return { kind: 'appendRequest', requestId, term: messageTerm, prevLogIndex, prevLogTerm, commitIndex, entries };
}

function readBody(frame: FrameReader, kind: Message['kind'], requestId: number, messageTerm: Term): Message {
  const head = { requestId, term: messageTerm };
  switch (kind) {
    case 'preVoteRequest':
      return { kind, ...head, lastLogIndex: index(frame), lastLogTerm: term(frame) };
    case 'voteRequest':
      return { kind, ...head, lastLogIndex: index(frame), lastLogTerm: term(frame), leadershipTransfer: frame.flag() };
    case 'preVoteResponse':
    case 'voteResponse':
      return { kind, ...head, granted: frame.flag() };
    case 'appendRequest':
      return readAppend(frame, requestId, messageTerm);
    case 'appendResponse': {
      const flags = frame.u8();
      if (flags > 7 || (flags & hasConflictTerm && !(flags & hasConflict)))
        throw new MalformedMessageError(`unknown flags ${flags}`);
      const matchIndex = flags & hasMatch ? index(frame) : undefined;
      const conflict =
        flags & hasConflict
          ? { index: index(frame), term: flags & hasConflictTerm ? term(frame) : undefined }
          : undefined;
      return { kind, ...head, matchIndex, conflict };
    }
    case 'heartbeatRequest':
      return { kind, ...head, commitIndex: index(frame) };
    case 'snapshotRequest':
      return {
        kind,
        ...head,
        snapshotIndex: index(frame),
        snapshotTerm: term(frame),
        offset: frame.u53(),
        totalBytes: frame.u53(),
        checksum: frame.u32(),
        chunk: frame.bytes32(),
      };
    case 'snapshotResponse':
      return { kind, ...head, nextOffset: frame.u53() };
    case 'heartbeatResponse':
    case 'timeoutNowRequest':
    case 'timeoutNowResponse':
      return { kind, ...head };
    default:
      return unreachable(kind);
  }
}

/**
 * Decodes a message. Snapshot chunks in the result are views into `bytes`, not copies.
 *
 * @throws MalformedMessageError for any input that `encodeEnvelope` could not have produced.
 */
export function decodeEnvelope(bytes: Buffer): Envelope {
  const frame = new FrameReader(bytes);
  if (frame.u8() !== magic) throw new MalformedMessageError('it does not start with Q');
  const found = frame.u8();
  if (found !== version && found !== extendedVersion)
    throw new MalformedMessageError(`version ${found} is not supported, only ${version} and ${extendedVersion}`);
  const kind = kinds[frame.u8()];
  if (kind === undefined) throw new MalformedMessageError('unknown message kind');
  const from = frame.shortString() as ReplicaId;
  const to = frame.shortString() as ReplicaId;
  const requestId = frame.u53();
  const body = readBody(frame, kind, requestId, term(frame));
  const message = found === version ? body : readExtension(frame, body);
  frame.end();
  return { from, to, message };
}
