import { describe, expect, it } from '@jest/globals';
import type { Effects, RaftStatus } from '../../effect.js';
import type { Entry } from '../../entry.js';
import { toLogIndex, toReplicaId, toTerm } from '../../ids.js';
import type { Input } from '../../input.js';
import type { Envelope, Message } from '../../message.js';
import { entryTerm } from '../../raft.js';
import type { TraceEvent } from '../../trace.js';
import { DrivenReplica, logOf } from '../driven-replica.js';
import { drivenLeader } from '../driven-roles.js';
import type { SimulatedDisk } from '../simulated-disk.js';
import type { Observation, SimulatedReplica } from '../simulated-replica.js';
import { History, type RecordedOperation } from '../workload/history.js';
import { encodeCommand, SessionMachine } from '../workload/session-machine.js';
import { countedLogs } from '../workload/counted-logs.js';
import type { OperationInput } from '../workload/workload.js';
import { checkAcknowledgedOnce } from './acknowledged-once.js';
import { CommitRule } from './commit-rule.js';
import { CommittedLog } from './committed-log.js';
import { DurableMatches } from './durable-matches.js';
import { ElectionSafety, OneVoteATerm } from './election-safety.js';
import { LeaderAppendOnly } from './leader-append-only.js';
import { LeaderLease } from './leader-lease.js';
import { LinearizableReads } from './linearizable-reads.js';
import { LogMatching } from './log-matching.js';
import { OneResponse } from './one-response.js';
import { PersistedBeforeSent } from './persisted-before-sent.js';
import { TermsAreAdopted } from './terms-are-adopted.js';

/**
 * These tests verify that each checker rejects violations of its property. They pass it scripted Raft steps: first
 * valid ones, and then one that violates the property.
 */
const noEffects: Effects = {
  persist: undefined,
  send: [],
  sendAfterPersist: [],
  committed: [],
  restore: undefined,
  accepted: [],
  rejected: [],
  reads: [],
  status: undefined,
  trace: [],
};

const idle = new DrivenReplica().status;

interface Step {
  readonly replica?: object;
  readonly input?: Input;
  readonly before?: Partial<RaftStatus> | object;
  readonly after?: Partial<RaftStatus> | object;
  readonly effects?: Partial<Effects>;
  readonly results?: readonly unknown[];
}

function step({ replica, input, before, after, effects, results }: Step): Observation {
  const { raft } = { ...replica } as Partial<SimulatedReplica>;
  const termAt = (index: number) => raft && entryTerm(raft, toLogIndex(index));
  return {
    replica: {
      id: toReplicaId('a'),
      incarnation: 1,
      disk: disk({}),
      isUp: raft !== undefined,
      termAt,
      ...replica,
    } as SimulatedReplica,
    input: input ?? { kind: 'tick' },
    before: { ...idle, ...before } as RaftStatus,
    after: { ...idle, ...before, ...after } as RaftStatus,
    effects: { ...noEffects, ...effects },
    results: results ?? [],
  };
}

function disk(about: object): SimulatedDisk {
  return {
    storeId: 0,
    lastIndex: 0,
    hardState: { term: 0, votedFor: undefined },
    ...about,
  } as unknown as SimulatedDisk;
}

function becameLeader(id: string, term: number, votes: readonly string[] = [id]): TraceEvent {
  return { kind: 'becameLeader', term: toTerm(term), votes: votes.map(toReplicaId) };
}

function sent(from: string, to: string, message: object): Envelope {
  return { from: toReplicaId(from), to: toReplicaId(to), message: { requestId: 1, ...message } as Message };
}

function entries(...terms: readonly number[]): readonly Entry[] {
  return logOf(terms);
}

describe("the simulator's invariant checkers detect a violation of", () => {
  it('Election Safety: a second leader of a term', () => {
    const checker = new ElectionSafety();
    checker.observe(step({ effects: { trace: [becameLeader('a', 3)] } }));

    const other = step({ replica: { id: 'b' }, effects: { trace: [becameLeader('b', 3)] } });

    expect(() => checker.observe(other)).toThrow('Election Safety: a and b both lead term 3');
  });

  it('One Vote a Term: a replica that votes twice in one term', () => {
    const checker = new OneVoteATerm();
    checker.observeSent(sent('a', 'b', { kind: 'voteResponse', term: 3, granted: true }), 0);
    checker.observeSent(sent('a', 'b', { kind: 'voteResponse', term: 3, granted: true }), 0);

    const second = sent('a', 'c', { kind: 'voteResponse', term: 3, granted: true });

    expect(() => checker.observeSent(second, 0)).toThrow(/One Vote a Term: a voted for b and for c in term 3/);
  });

  it('One Vote a Term: a candidate that counts its own vote before the vote is on disk', () => {
    const elected = step({
      replica: { disk: disk({ hardState: { term: 2, votedFor: undefined } }) },
      effects: { trace: [becameLeader('a', 3)] },
    });

    expect(() => new OneVoteATerm().observe(elected)).toThrow(/its own vote, which is not on its disk/);
  });

  it('Terms Are Adopted: a replica whose term decreases, and a replica that ignores a higher term in a message', () => {
    const checker = new TermsAreAdopted();
    const message = {
      kind: 'appendResponse',
      requestId: 1,
      term: toTerm(9),
      matchIndex: undefined,
      conflict: undefined,
    };
    const received: Input = { kind: 'message', from: toReplicaId('b'), message: message as Message };
    checker.observe(step({ input: received, before: { term: 5 }, after: { term: 9 } }));

    expect(() => checker.observe(step({ before: { term: 5 }, after: { term: 4 } }))).toThrow(/back to 4/);
    expect(() => checker.observe(step({ input: received, before: { term: 5 } }))).toThrow(/stays in term 5/);
  });

  it('Commit Rule: an entry of an older term committed by counting replicas, and a commit index that decreases', () => {
    const checker = new CommitRule();
    const leading = { role: 'leader', term: 3 };
    checker.observe(step({ before: leading, effects: { committed: entries(2, 3) } }));

    const byCounting = step({ before: leading, effects: { committed: entries(2) } });

    expect(() => checker.observe(byCounting)).toThrow(/commits 1 of term 2 by counting/);
    expect(() => checker.observe(step({ before: { commitIndex: 5 }, after: { commitIndex: 4 } }))).toThrow(
      /now reports 4/,
    );
  });

  it('Leader Append-Only: a leader that truncates or overwrites its log', () => {
    const checker = new LeaderAppendOnly();
    const before = { role: 'leader', term: 3, lastLogIndex: 1 };
    const persist = { sequence: 1, hardState: undefined, truncateFrom: undefined, entries: [], snapshot: undefined };
    const appended = logOf([3], 2);
    checker.observe(
      step({ before, after: { lastLogIndex: 2 }, effects: { persist: { ...persist, entries: appended } } }),
    );

    const truncated = step({ before, effects: { persist: { ...persist, truncateFrom: toLogIndex(1) } } });
    const overwritten = step({ before, effects: { persist: { ...persist, entries: logOf([3], 1) } } });

    expect(() => checker.observe(truncated)).toThrow(/Leader Append-Only/);
    expect(() => checker.observe(overwritten)).toThrow(/Leader Append-Only/);
  });

  it('Log Matching: the same index and term with different contents or a different predecessor', () => {
    const raftOf = (log: readonly number[]) => new DrivenReplica({ log }).raft;
    const append = (raft: object, list: readonly Entry[]) =>
      step({
        replica: { raft },
        effects: {
          persist: { sequence: 1, hardState: undefined, truncateFrom: undefined, entries: list, snapshot: undefined },
        },
      });
    const checker = new LogMatching();
    const [entry] = logOf([2], 2) as [Entry];
    checker.observe(append(raftOf([1]), [entry]));
    checker.observe(append(raftOf([1]), [{ ...entry }]));

    const otherContents = append(raftOf([1]), [{ ...entry, data: new Uint8Array([7]) }]);

    expect(() => checker.observe(otherContents)).toThrow(/Log Matching/);
    expect(() => checker.observe(append(raftOf([2]), [entry]))).toThrow(/Log Matching/);
  });

  it('Durable Matches: a matchIndex for an entry that is not on disk', () => {
    const leader = drivenLeader();
    const follower = { id: 'b', highestTerm: 1, disk: disk({ hasDurable: () => false }) };
    const message = { kind: 'appendResponse', requestId: 1, term: toTerm(1) } as Message;

    const believed = step({
      replica: { raft: leader.raft },
      input: { kind: 'message', from: toReplicaId('b'), message },
      after: leader.status,
    });

    const checker = new DurableMatches(() => follower as unknown as SimulatedReplica);
    expect(() => checker.observe(believed)).toThrow(/Durable Matches: a believes that b has entry 1/);
  });

  it('Linearizable Reads: a read index below the commit index, and a second result for one read', () => {
    const checker = new LinearizableReads(() => 7);
    const readResult = (id: number, index: number) =>
      step({ effects: { reads: [{ id, index: toLogIndex(index), term: toTerm(1) }] } });
    for (const id of [1, 2]) checker.asked(id);
    checker.observe(readResult(1, 7));

    expect(() => checker.observe(readResult(2, 6))).toThrow(/returns 6, but 7 was committed/);
    expect(() => checker.observe(readResult(1, 7))).toThrow(/completed twice/);
  });

  it('One Response: a request without a response, and a request with two responses', () => {
    const message = { kind: 'heartbeatRequest', requestId: 5, term: toTerm(1), commitIndex: toLogIndex(0) } as const;
    const input: Input = { kind: 'message', from: toReplicaId('b'), message };
    const response = sent('a', 'b', { kind: 'heartbeatResponse', requestId: 5, term: 1 });
    const checker = new OneResponse();
    checker.observe(step({ input, effects: { send: [response] } }));

    expect(() => checker.observe(step({ input }))).toThrow(/sends 0 responses/);
    expect(() => checker.observe(step({ input, effects: { send: [response, response] } }))).toThrow(
      /sends 2 responses/,
    );
  });

  it.each([
    ['a vote', { kind: 'voteResponse', granted: true, term: 4 }],
    ['a candidacy', { kind: 'voteRequest', term: 4 }],
    ['entries', { kind: 'appendResponse', matchIndex: 9, term: 3 }],
    ['a term', { kind: 'heartbeatRequest', term: 4 }],
    ['a snapshot of a later term', { kind: 'snapshotResponse', term: 4, nextOffset: 9 }],
  ])(
    'Persisted Before Sent: a replica sends a message that depends on state that is not yet on its disk (%s)',
    (_what, message) => {
      const checker = new PersistedBeforeSent(() => disk({ hardState: { term: 3, votedFor: 'c' }, lastIndex: 8 }));
      checker.observeSent(sent('a', 'c', { kind: 'voteResponse', granted: true, term: 3 }));
      checker.observeSent(sent('a', 'b', { kind: 'appendResponse', matchIndex: 8, term: 3 }));

      expect(() => checker.observeSent(sent('a', 'b', message))).toThrow(/Persisted Before Sent/);
    },
  );

  it('Leader Lease: a new leader while the lease of the previous leader is still valid', () => {
    const holder = { id: 'b', role: 'leader', status: { term: 3, leaseUntil: 200 } };
    const checker = new LeaderLease(() => [holder as unknown as SimulatedReplica]);
    const elected = (now: number) => step({ replica: { clock: { now } }, after: { role: 'leader', term: 4 } });
    checker.observe(elected(201));

    expect(() => checker.observe(elected(199))).toThrow(/Leader Lease/);
  });
});

describe("the simulator's model of the committed log detects a violation of", () => {
  const [first] = entries(1) as [Entry];
  const everywhere = (id: string) => ({ id, disk: disk({ hasDurable: () => true }) }) as unknown as SimulatedReplica;
  const log = (holders: readonly string[] = ['a', 'b', 'c']) => new CommittedLog(() => holders.map(everywhere));
  const apply = (by: string, list: readonly Entry[], result: unknown = 1) =>
    step({ replica: { id: by }, after: { term: 1 }, effects: { committed: list }, results: list.map(() => result) });

  it('State Machine Safety: a different entry at the same index', () => {
    const checker = log();
    checker.observe(apply('a', [first]));
    checker.observe(apply('b', [first]));

    const other = { ...first, data: new Uint8Array([9]) };

    expect(() => checker.observe(apply('c', [other]))).toThrow(/State Machine Safety/);
  });

  it('Same Result: a result that differs between replicas', () => {
    const checker = log();
    checker.observe(apply('a', [first]));

    expect(() => checker.observe(apply('b', [first], 2))).toThrow(/Same Result: b makes 2/);
  });

  it('Durable Majority: a committed entry that is on only one disk of three', () => {
    expect(() => log(['a']).observe(apply('a', [first]))).toThrow(/Durable Majority: .* only on the disks of a/);
  });

  it('Committed Once: one proposal committed at two indexes', () => {
    const checker = log();
    const again = { ...first, index: toLogIndex(2) };

    expect(() => checker.observe(apply('a', [first, again], 1))).toThrow(/Committed Once|Same Result/);
    expect(() => log().observe({ ...apply('a', [first, again]), results: [1, 2] })).toThrow(/Committed Once/);
  });

  it('Handed Out Once: a gap in the committed entries that a replica emits for applying', () => {
    const checker = log();
    const [, , third] = entries(1, 1, 1) as [Entry, Entry, Entry];
    checker.observe(apply('a', [first]));

    expect(() => checker.observe(apply('a', [third]))).toThrow(/Handed Out Once: a hands out 3 after 1/);
  });

  it('Leader Completeness: a later leader without a committed entry', () => {
    const checker = log();
    checker.observe(apply('a', [first]));
    const { raft, status } = new DrivenReplica({ term: 2 });

    const elected = step({
      replica: { id: 'b', raft, status },
      after: { role: 'leader', term: 2 },
      effects: { trace: [becameLeader('b', 2)] },
    });

    expect(() => checker.observe(elected)).toThrow(/Leader Completeness: b leads term 2 without entry 1/);
  });

  it('Acknowledged Once: an acknowledged command that is not in the log, or had a different result', () => {
    const committed = new CommittedLog(
      () => ['a', 'b', 'c'].map(everywhere),
      new SessionMachine(countedLogs.stateMachine() as never),
    );
    const command = { key: 'k', value: 1 };
    const entry: Entry = { ...first, data: encodeCommand({ client: 1, sequence: 1, command }) };
    committed.observe(apply('a', [entry], { kind: 'applied', result: 1 }));
    const acknowledged = (sequence: number, output: number): readonly RecordedOperation<OperationInput>[] => {
      const history = new History<OperationInput>();
      history.complete(history.invoke({ client: 1, sequence, key: 'k', input: { kind: 'command', command } }), output);
      return history.operations;
    };
    checkAcknowledgedOnce(acknowledged(1, 1), committed);

    expect(() => checkAcknowledgedOnce(acknowledged(2, 1), committed)).toThrow(/not in the committed log/);
    expect(() => checkAcknowledgedOnce(acknowledged(1, 2), committed)).toThrow(/came to 1, acknowledged was 2/);
  });
});
