import type { Prng } from '@quorumkit/raft/testing';
import type { Body } from '../packet.js';
import { applyRequest } from '../register.js';
import { identityOf } from './exact-json.js';

const replicaCount = 5;
const clockSkewMsMax = 20;
const gossipEveryMs = 20;
/** After this many gossip exchanges, all replicas almost certainly have the same value. */
const exchangesMax = 200;

interface Version {
  readonly value: unknown;
  readonly timestamp: number;
}

interface Copies {
  readonly versions: (Version | undefined)[];
  gossipedMs: number;
}

/**
 * The service `lww-kv`. A random replica serves each request from its own copy, so a caller may miss its own write and
 * two `cas` requests may both succeed. Gossip spreads the version with the highest timestamp.
 */
export class LastWriteWinsStore {
  private readonly keys = new Map<string, Copies>();
  private readonly skewsMs: readonly number[];

  constructor(private readonly prng: Prng) {
    this.skewsMs = Array.from({ length: replicaCount }, () => prng.between(0, clockSkewMsMax));
  }

  serve(request: Body, nowMs: number): Body {
    const key = identityOf(request['key']);
    const copies = this.keys.getOrInsert(key, { versions: [], gossipedMs: nowMs });
    this.gossip(copies, nowMs);
    const replica = this.anyReplica();
    const current = copies.versions[replica];
    const { next, answer: response } = applyRequest(current?.value, request);
    if (response['type'] === 'write_ok' || response['type'] === 'cas_ok') {
      // A random fraction is added to the timestamp below, because equal timestamps would keep replicas from
      // converging.
      const earliest = Math.max(nowMs + (this.skewsMs[replica] ?? 0), current?.timestamp ?? 0);
      copies.versions[replica] = { value: next, timestamp: earliest + this.prng.between(0.001, 0.002) };
    }
    return response;
  }

  /** Gossip is simulated on access: one exchange per request, plus those that were due since the previous request. */
  private gossip(copies: Copies, nowMs: number): void {
    const { versions } = copies;
    const due = Math.floor((nowMs - copies.gossipedMs) / gossipEveryMs);
    copies.gossipedMs += due * gossipEveryMs;
    for (let left = Math.min(1 + due, exchangesMax); left > 0; left -= 1) {
      const [sent, receiver] = [versions[this.anyReplica()], this.anyReplica()];
      if (sent !== undefined && sent.timestamp > (versions[receiver]?.timestamp ?? -1)) versions[receiver] = sent;
    }
  }

  private anyReplica(): number {
    return this.prng.integer(0, replicaCount - 1);
  }
}
