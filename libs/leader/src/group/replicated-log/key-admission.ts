import { BackpressureError, KeyReusedError } from '../../primitives/errors/leader-errors.js';
import type { GroupReplica } from '../runtime/group-replica.js';
import { encodeTick } from './command-envelope.js';
import { evictedKeysMax } from './evicted-keys.js';

const warnAt = 0.8 * evictedKeysMax;
const warnAgainBelow = 0.7 * evictedKeysMax;
const tickEveryMs = 1000;

/** Decides whether the leader may propose a key that has neither a stored result nor a proposal in flight. */
export class KeyAdmission {
  private hasWarned = false;
  private tickedAt = -Infinity;

  /**
   * Returns an index that must be applied first, or undefined. An entry that no caller awaits may have the same key,
   * and the entries after it could evict its result before `apply` reaches the retry.
   */
  awaitedIndex({ running, flights, state, termLed, config }: GroupReplica): number | undefined {
    if (termLed !== undefined && flights.abandonedIndex <= state.appliedIndex) return undefined;
    const unapplied = running.status().lastLogIndex - state.appliedIndex;
    return unapplied > 0 && unapplied + flights.size > config.limits.resultsMax
      ? state.appliedIndex + unapplied
      : undefined;
  }

  /** @throws `KeyReusedError` or `BackpressureError` */
  admit(replica: GroupReplica, key: string): void {
    const { state, timeStamps, config, ports, user } = replica;
    if (state.evicted.size === 0) return;
    const stamp = timeStamps.stamp();
    state.expireEvicted(stamp);
    const { size } = state.evicted;
    const { resultTtlMs } = config.limits;
    if (size >= warnAt && !this.hasWarned)
      user.observer.warning?.(
        `the group remembers ${size} idempotency keys beyond limits.resultsMax, and rejects new keys at ${evictedKeysMax}. Lower limits.resultTtlMs (${resultTtlMs}) on all members, so that keys expire sooner`,
      );
    this.hasWarned = size >= (this.hasWarned ? warnAgainBelow : warnAt);
    // Rejected commands do not advance log time, so the next leader would not know how long the keys have aged.
    if (size >= evictedKeysMax && ports.clock.now() - this.tickedAt >= tickEveryMs) {
      this.tickedAt = ports.clock.now();
      replica.appendNoop(encodeTick(stamp));
    }
    const found = state.evicted.find(key);
    if (found !== undefined) throw new KeyReusedError(found.hasTakenEffect);
    if (size >= evictedKeysMax) throw new BackpressureError('resultTtlMs', resultTtlMs);
  }
}
