import { isDeepStrictEqual } from 'node:util';
import type { Prng } from '@quorumkit/raft/testing';
import type { Body } from '../packet.js';
import { applyRequest } from '../register.js';
import { identityOf } from './exact-json.js';

/** A caller lags behind the latest state by at most this many updates. */
const lagMax = 32;

/**
 * The service `seq-kv`. Updates form one total order. A request runs against a random state between the last one that
 * its caller observed and the latest one. If it would modify that state, it runs against the latest state instead.
 */
export class SequentialStore {
  private readonly values = new Map<string, unknown>();
  /** The values that the most recent updates overwrote, oldest first. They are used to serve stale reads. */
  private readonly replaced: { readonly version: number; readonly key: string; readonly value: unknown }[] = [];
  private readonly observed = new Map<string, number>();
  private version = 0;

  constructor(private readonly prng: Prng) {}

  serve(request: Body, caller: string): Body {
    const key = identityOf(request['key']);
    const oldest = Math.max(this.observed.get(caller) ?? 0, this.version - lagMax);
    const version = this.prng.integer(oldest, this.version);
    const past = this.valueAt(key, version);
    const attempt = applyRequest(past, request);
    if (isDeepStrictEqual(attempt.next, past)) {
      this.observed.set(caller, version);
      return attempt.answer;
    }
    const value = this.values.get(key);
    const { next, answer: response } = applyRequest(value, request);
    this.version += 1;
    this.values.set(key, next);
    if (this.replaced.push({ version: this.version, key, value }) > lagMax) this.replaced.shift();
    this.observed.set(caller, this.version);
    return response;
  }

  private valueAt(key: string, version: number): unknown {
    const later = this.replaced.find((update) => update.key === key && update.version > version);
    return later === undefined ? this.values.get(key) : later.value;
  }
}
