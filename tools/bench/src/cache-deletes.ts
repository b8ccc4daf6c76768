import { PoolCaller } from '@quorumkit/cache/internal/testing';
import { HmacAuthenticator } from '@toystore/service';
import { reportStep, steps } from './progress.js';

export interface DeleteTarget {
  readonly name: string;
  readonly url: string;
  /** The node id of the cache process under test, to which the signed DELETE calls are addressed. */
  readonly receiver: string;
  /** Returns the cache key (collection and name) that the n-th DELETE invalidates, counted from 1. */
  readonly key: (number: number) => string;
}

export interface DeleteSamples {
  readonly name: string;
  /** The latencies of the first `coldCount` calls to the target, in ms. */
  readonly coldMs: readonly number[];
  /** The latencies of the calls after the warm-up, in ms. */
  readonly latenciesMs: readonly number[];
}

/** The number of DELETE calls after which the sender and the cache process have JIT-compiled most of their code. */
export const coldCount = 2_000;
/** The number of warm-up calls to each target, including the first `coldCount` calls. */
export const warmUpCount = 10_000;
const deadlineMs = 5_000;
/** An invalidation must carry the id of the cache's subscription, but the benchmarked caches accept any value. */
const session = '0'.repeat(32);

/**
 * Measures sequential cache invalidations (signed DELETEs), from signing to the 204 response, with the client that the
 * catalog uses. This is how long a sale waits for a cache. The targets take turns, so that a slow period of the machine
 * affects all of them. The first calls are reported separately, because JIT compilation dominates their p99.
 */
export async function measureDeletes(
  targets: readonly DeleteTarget[],
  { secret, rounds, count }: { readonly secret: string; readonly rounds: number; readonly count: number },
): Promise<readonly DeleteSamples[]> {
  const measured = targets.map((target) => ({
    sender: new DeleteSender(target, secret),
    coldMs: [] as number[],
    latenciesMs: [] as number[],
  }));
  await warmUpSender(targets, secret);
  try {
    for (const { sender, coldMs } of steps('DELETE warm-up', measured)) {
      coldMs.push(...(await sender.send(coldCount)));
      await sender.send(warmUpCount - coldCount);
    }
    for (let round = 0; round < rounds; round += 1) {
      reportStep('DELETE round', round, rounds);
      for (const { sender, latenciesMs } of measured) latenciesMs.push(...(await sender.send(count)));
    }
  } finally {
    for (const { sender } of measured) await sender.close();
  }
  return measured.map(({ sender, coldMs, latenciesMs }) => ({ name: sender.target.name, coldMs, latenciesMs }));
}

/** Warms up the sending code, so that the first latencies reflect only the target's JIT and the new connection. */
async function warmUpSender([target]: readonly DeleteTarget[], secret: string): Promise<void> {
  if (target === undefined) return;
  const sender = new DeleteSender(target, secret);
  await sender.send(warmUpCount);
  await sender.close();
}

class DeleteSender {
  private readonly caller: PoolCaller;
  private sequence = 0;

  constructor(
    readonly target: DeleteTarget,
    secret: string,
  ) {
    const owner = new HmacAuthenticator({ self: 'catalog', secret });
    this.caller = new PoolCaller({ baseUrl: target.url, receiver: target.receiver, connections: 1, auth: owner });
  }

  /** Sends `count` calls, and returns the latency of each in ms. */
  async send(count: number): Promise<readonly number[]> {
    const latenciesMs: number[] = [];
    for (let sent = 0; sent < count; sent += 1) {
      this.sequence += 1;
      const startMs = performance.now();
      const { status } = await this.caller.call({
        method: 'DELETE',
        path: `/cache/${this.target.key(this.sequence)}?epoch=1&sequence=${this.sequence}`,
        headers: { 'cache-session': session },
        timeoutMs: deadlineMs,
      });
      latenciesMs.push(performance.now() - startMs);
      if (status !== 204) throw new Error(`${this.target.name} responded to a DELETE with ${status} instead of 204.`);
    }
    return latenciesMs;
  }

  async close(): Promise<void> {
    await this.caller.close();
  }
}
