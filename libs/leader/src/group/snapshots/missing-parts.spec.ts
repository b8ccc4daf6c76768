import { crc32 } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { toLogIndex, toReplicaId, toTerm } from '@quorumkit/raft';
import type { SnapshotRequest } from '@quorumkit/raft/internal';
import { DrivenReplica } from '@quorumkit/raft/testing';
import { HeldParts } from './held-parts.js';
import { MissingParts } from './missing-parts.js';
import { partNameOf } from '../../log-store/part-name.js';

const page = Buffer.from('a page that is full');

/** Sets up a follower whose incoming snapshots refer to the blob `page`. Its fetches of it get `responses`. */
function follower(responses: readonly (Buffer | Error)[]) {
  const replica = new DrivenReplica();
  const saved: string[] = [];
  const failures: unknown[] = [];
  const rest = [...responses];
  const store = {
    recovered: new Map(),
    save: async (parts: ReadonlyMap<string, Uint8Array>) => void saved.push(...parts.keys()),
    retain: async () => undefined,
  };
  const held = new HeldParts({ partStore: store });
  const missing = new MissingParts(held, {
    maxSnapshotBytes: 1_000_000,
    fetch: async () => {
      const response = rest.shift() ?? new Error('unexpected request');
      if (response instanceof Error) throw response;
      return response;
    },
    deliver: (from, request) => void replica.receive(from, request),
    failed: (_from, error) => failures.push(error),
  });
  return {
    saved,
    failures,
    restored: () => replica.restored.map(({ index }) => index),
    receive: async (request: SnapshotRequest) => {
      const admitted = missing.admit(toReplicaId('b'), request);
      const response = admitted && replica.receive('b', admitted);
      await new Promise((resolve) => setImmediate(resolve));
      return response;
    },
  };
}

let requests = 0;

/** Splits a snapshot whose last included entry is `index` into `count` chunks. */
function chunksOf(index: number, count: number): SnapshotRequest[] {
  const contents = { version: 3, time: 0, results: [], state: index, parts: [partNameOf(page)] };
  const data = Buffer.from(JSON.stringify(contents));
  const size = Math.ceil(data.length / count);
  return Array.from({ length: count }, (_unused, at) => ({
    kind: 'snapshotRequest',
    requestId: ++requests,
    term: toTerm(1),
    snapshotIndex: toLogIndex(index),
    snapshotTerm: toTerm(1),
    totalBytes: data.length,
    checksum: crc32(data),
    offset: at * size,
    chunk: data.subarray(at * size, (at + 1) * size),
  }));
}

describe('a snapshot that refers to separately stored blobs (parts) that the follower lacks', () => {
  it("is restored only after the parts have been fetched to the follower's disk", async () => {
    const { receive, restored, saved, failures } = follower([new Error('busy'), Buffer.from('another page'), page]);
    const [first, last] = chunksOf(10, 2) as [SnapshotRequest, SnapshotRequest];

    await receive(first);
    await receive(last);
    await receive(last);
    expect([restored(), saved, failures.length]).toEqual([[], [], 2]);
    await receive(last);

    expect(restored()).toEqual([10]);
    expect(new Set(saved)).toEqual(new Set([partNameOf(page)]));
  });

  it('must be resent from its first chunk if the follower receives a chunk of another snapshot during the transfer', async () => {
    const { receive, restored } = follower([new Error('busy'), page]);
    const [first, last] = chunksOf(10, 2) as [SnapshotRequest, SnapshotRequest];
    const [other] = chunksOf(12, 1) as [SnapshotRequest];

    await receive(first);
    await receive(other);
    const response = await receive(last);
    expect([restored(), response]).toEqual([[], expect.objectContaining({ nextOffset: 0 })]);
    await receive(first);
    await receive(last);

    expect(restored()).toEqual([10]);
  });
});
