import type { Entry, LogIndex, Snapshot, Term } from '@quorumkit/raft';
import { type MemberStatus, anyMember, parseMemberStatus } from '../../wire/calls/member-status.js';
import type { GroupReplica } from '../runtime/group-replica.js';

/** The maximum total size of the entries in one response. A single entry may be larger. */
const entriesBytesMax = 1024 * 1024;

/** The response to `GET /leader/log`: the entries that a member has applied after a given index. */
export interface LogResponse {
  readonly status: MemberStatus;
  /** A snapshot that replaces entries which are no longer in the member's log. */
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
}

type EntryRow = readonly [index: number, term: number, kind: Entry['kind'], base64: string];

/** The JSON form of a `LogResponse`, without the member's status. */
export interface LogPart {
  readonly snapshot: { readonly index: number; readonly term: number; readonly base64: string } | null;
  readonly entries: readonly EntryRow[];
}

export function logBehind(after: number, { state, running }: GroupReplica): LogPart {
  const { appliedIndex } = state;
  const { firstLogIndex, term } = running.status();
  if (after + 1 < firstLogIndex)
    return {
      snapshot: { index: appliedIndex, term, base64: state.snapshot({ withEvicted: false }).toString('base64') },
      entries: [],
    };
  const entries: EntryRow[] = [];
  let bytes = 0;
  for (const { index, term: ofEntry, kind, data } of running.entriesOf(after + 1, appliedIndex + 1)) {
    bytes += data.length;
    if (entries.length > 0 && bytes > entriesBytesMax) break;
    entries.push([index, ofEntry, kind, Buffer.from(data.buffer, data.byteOffset, data.length).toString('base64')]);
  }
  return { snapshot: null, entries };
}

/**
 * Returns undefined if the response is not a valid log. For example, another server at the URL may respond with a web
 * page.
 */
export function parseLogResponse(json: unknown): LogResponse | undefined {
  const { status: given, snapshot, entries } = (json ?? {}) as Partial<LogPart> & { readonly status?: unknown };
  const status = parseMemberStatus(anyMember, given);
  if (status === undefined || !Array.isArray(entries)) return undefined;
  return {
    status,
    snapshot: snapshot
      ? { index: snapshot.index as LogIndex, term: snapshot.term as Term, data: Buffer.from(snapshot.base64, 'base64') }
      : undefined,
    entries: (entries as readonly EntryRow[]).map(([index, term, kind, base64]) => ({
      index: index as LogIndex,
      term: term as Term,
      kind,
      data: Buffer.from(base64, 'base64'),
    })),
  };
}
