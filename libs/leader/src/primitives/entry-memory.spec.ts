import { describe, expect, it } from '@jest/globals';
import type { Entry, Envelope, LogIndex, ReplicaId, Term } from '@quorumkit/raft';
import { encodeCommand } from '../group/replicated-log/command-envelope.js';
import { genesis } from '../log-store/shared-log.js';
import { decodeRecord, encodeRecord } from '../engines/shared-log/log-record.js';
import { decodeEnvelope, encodeEnvelope } from '../wire/transport/message-codec.js';
import { entryMemory, retainedEntryData } from './entry-memory.js';

const term = 1 as Term;
const command = () =>
  encodeCommand({ stamp: { wallMs: 0, term: 1, leadingMs: 0 }, key: undefined, commandJson: '"a toy"'.padEnd(300) });
const entry = (): Entry => ({ index: 1 as LogIndex, term, kind: 'command', data: command() });

function received(): Uint8Array {
  const message = {
    kind: 'appendRequest' as const,
    requestId: 1,
    term,
    prevLogIndex: 0 as LogIndex,
    prevLogTerm: 0 as Term,
    commitIndex: 0 as LogIndex,
    entries: [entry()],
  };
  const envelope: Envelope = { from: 'a' as ReplicaId, to: 'b' as ReplicaId, message };
  return (decodeEnvelope(encodeEnvelope(envelope)).message as typeof message).entries[0]?.data as Uint8Array;
}

function readFromServer(): Uint8Array {
  const by = { id: 'a', url: 'http://a', priority: 0, bootId: 'b' };
  const record = { kind: 'entries' as const, term: 1, by, after: genesis.id, first: 1, entries: [entry()] };
  return decodeRecord(encodeRecord(record)).entries[0]?.data as Uint8Array;
}

describe('the buffer allocator for log entry data', () => {
  it.each([
    ['proposed locally', command],
    ['received from the leader', received],
    ['read from a server', readFromServer],
  ])('retains little more memory than the data itself needs, for entries that were %s', (_, make) => {
    const kept = Array.from({ length: 1000 }, () => {
      const data = make();
      // Simulate the short-lived buffers that a process sends and receives between two entries.
      for (let bytes = 0; bytes < 64 * 1024; bytes += 1024) Buffer.allocUnsafe(1024);
      return data;
    });
    const held = [...new Set(kept.map(({ buffer }) => buffer))].reduce((sum, { byteLength }) => sum + byteLength, 0);
    const needed = kept.reduce((sum, { length }) => sum + length, 0);
    expect(needed).toBeGreaterThan(300_000);
    // The expected ratio is about 2, not 1: to make a received or read entry, the test first creates the sender's
    // entry, and both copies are allocated from the same buffers.
    expect(held / needed).toBeLessThan(2.5);
  });

  it('never returns overlapping buffers', () => {
    const sizes = [0, 1, 4096, 4097, 300, 100_000, 7];
    const kept = Array.from({ length: 700 }, (_, turn) => {
      const data = new Uint8Array(sizes[turn % sizes.length] as number).fill(turn);
      return { turn, kept: retainedEntryData(data), size: data.length };
    });
    for (const { turn, kept: data, size } of kept) {
      expect(data).toHaveLength(size);
      expect(data.every((byte) => byte === turn % 256)).toBe(true);
    }
    expect(entryMemory(10)).toHaveLength(10);
  });
});
