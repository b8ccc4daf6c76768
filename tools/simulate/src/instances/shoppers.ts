import { AsyncResource } from 'node:async_hooks';
import type { CoherentCache } from '@quorumkit/cache';
import { arrive } from '@quorumkit/cache/internal/testing';
import type { Fleet, Member } from './fleet.js';
import { changeMs, type ChangeStep, type PageStep, type Toy } from './plan.js';
import { Prices } from './prices.js';

const leaseMs = 2_000;
const lateCommitMs = 3_000;
const browseMs = 5;

class PlannedFailure extends Error {}

/** One simulated price write, with the application instance and the cache that run it. */
interface Attempt {
  readonly step: ChangeStep;
  readonly member: Member;
  readonly cache: CoherentCache;
  readonly beganAt: number;
  /** The price that the write committed. */
  price?: number;
}

/** Reads and writes prices as an application does, and checks each response against the guarantees. */
export class Shoppers {
  readonly counts = { reads: 0, hits: 0, acknowledged: 0, refused: 0, unacknowledged: 0, abandoned: 0 };
  readonly open = new Set<Attempt>();
  private readonly prices: Prices;
  private readonly ended: Attempt[] = [];

  constructor(private readonly fleet: Fleet) {
    this.prices = new Prices(fleet.world);
  }

  readEverywhere(toy: Toy): void {
    for (const member of this.fleet.members) {
      this.on(member, (cache) => this.read(member, cache, toy));
      this.on(member, (cache) => this.readOffer(member, cache, toy));
    }
  }

  browse(toy: Toy): void {
    const { world, members } = this.fleet;
    for (let afterMs = 0; afterMs < browseMs; afterMs += 0.25)
      world.schedule(world.now + afterMs, 'read', () => {
        for (const member of members) this.on(member, (cache) => this.readOffer(member, cache, toy));
      });
  }

  readPage(member: Member, { toy, guardMs, lastsMs }: PageStep): void {
    const sleep = (ms: number) => new Promise<void>((resolve) => member.process.after(ms, resolve));
    this.on(member, async (cache) => {
      const check = this.prices.readStarted(toy, `the page of ${member.process.name}`);
      const since = arrive(cache.runtime);
      const price = this.prices.committed[toy];
      await sleep(guardMs);
      const load = async () => {
        await sleep(lastsMs);
        cache.dependsOn(toy);
        return price;
      };
      check(await cache.wrap(`pages/${toy}`, load, { since }));
    });
  }

  change(member: Member, step: ChangeStep): void {
    this.on(member, (cache) => this.attempt({ step, member, cache, beganAt: this.fleet.world.now }));
  }

  /**
   * Checks the guarantee "Told Later": long after the faults, every instance that is still running must have sent the
   * invalidations for all of its writes.
   */
  requireInvalidationsSent(): void {
    for (const { member, cache, step, price = 0 } of this.ended)
      if (member.running?.cache === cache)
        this.prices.promise({ promise: 'Told Later', toy: step.toy, price, fromMs: 0 });
  }

  private on(member: Member, act: (cache: CoherentCache) => Promise<void>): void {
    member.process.after(0, () => {
      if (member.running === undefined) return;
      act(member.running.cache).catch((error: unknown) => {
        this.fleet.world.violate('No Crash', String(error));
      });
    });
  }

  private async read(member: Member, cache: CoherentCache, toy: Toy): Promise<void> {
    const check = this.prices.readStarted(toy, member.process.name);
    this.counts.reads += 1;
    if (cache.get(`toys/${toy}`) !== undefined) this.counts.hits += 1;
    check(await this.priceOf(member, cache, toy));
  }

  /** Reads a derived cache entry (the toy's offer), whose loader reads another cache entry: the toy's price. */
  private async readOffer(member: Member, cache: CoherentCache, toy: Toy): Promise<void> {
    const check = this.prices.readStarted(toy, `the offer of ${member.process.name}`);
    // The price is read outside the load's async context, as by a batching loader. The cache then sees no dependency,
    // and the offer is fresh only if a write's keys are invalidated together.
    const load = AsyncResource.bind(() => this.priceOf(member, cache, toy));
    check(await cache.wrap(offerOf(toy), load, { groups: [toy] }));
  }

  private priceOf(member: Member, cache: CoherentCache, toy: Toy): Promise<number> {
    const load = async () => {
      const price = this.prices.committed[toy];
      await this.fleet.hop(member);
      return price;
    };
    return cache.wrap(`toys/${toy}`, load, { groups: [toy] });
  }

  private async attempt(attempt: Attempt): Promise<void> {
    const { world } = this.fleet;
    const { member, step } = attempt;
    this.open.add(attempt);
    member.process.onKilled(() => this.open.delete(attempt));
    const outcome = await this.write(attempt).then(() => 'acknowledged' as const, outcomeOf);
    this.open.delete(attempt);
    this.ended.push(attempt);
    world.trace(`${member.process.name}: the change of ${step.toy} (${step.manner}) is ${outcome}`);
    if (outcome !== 'failed') this.counts[outcome] += 1;
    if (attempt.price === undefined) return;
    if (outcome === 'refused') world.violate('Refused', `${step.toy} = ${attempt.price} was rejected, but is written`);
    // A write that throws does not reveal whether its invalidation was confirmed. The cache retries an unconfirmed
    // invalidation for seconds, so a write that failed quickly counts as confirmed.
    const wasQuick = world.now - attempt.beganAt < step.lastsMs + leaseMs;
    if (member.role !== 'proceeds' && (outcome === 'acknowledged' || (outcome === 'failed' && wasQuick)))
      this.prices.promise({ promise: 'Acknowledged', toy: step.toy, price: attempt.price, fromMs: world.now });
    this.readEverywhere(step.toy);
  }

  private async write(attempt: Attempt): Promise<unknown> {
    const { member, cache, step } = attempt;
    const keys = keysOf(step);
    const invalidate = () => keys.forEach((key) => cache.invalidate(key));
    const work = async () => {
      await new Promise<void>((resolve) => member.process.after(step.lastsMs, resolve));
      this.readEverywhere(step.toy);
      await this.fleet.hop(member);
    };
    const commit = async () => {
      await work();
      attempt.price = this.prices.commit(step.toy);
      await this.fleet.hop(member);
    };
    const fail = () => Promise.reject(new PlannedFailure());
    const die = () => new Promise(() => this.fleet.restart(member));
    const abandon = (afterMs: number) => work().then(() => this.commitUnseen(attempt, afterMs));
    if (member.role === 'unaware') return commit();
    switch (step.manner) {
      case 'plain':
        return cache.mutate(keys, commit);
      case 'rolled back':
        return cache.mutate(keys, () => work().then(fail));
      case 'throws after its commit':
        return cache.mutate(keys, () => commit().then(fail));
      case 'throws before a late commit':
        return cache.mutate(keys, () => abandon(lateCommitMs).then(fail));
      case 'dies after its commit':
        return cache.mutate(keys, () => abandon(0).then(die));
      case 'dies before a late commit':
        return cache.mutate(keys, () => abandon(lateCommitMs).then(die));
      case 'dies while it tells': {
        const dieSoon = () => void member.process.after(2, () => void die());
        return cache.mutate(keys, () => abandon(0).then(dieSoon));
      }
      case 'nested':
        return cache.mutate('orders/1', () => cache.mutate(keys, () => this.fleet.hop(member)).then(commit));
      case 'nested in a neighbour':
        return cache.mutate('toys/bee', () => cache.mutate(keys, commit));
      case 'nested, and dies before a late commit':
        return cache.mutate(offerOf(step.toy), async () => {
          await work();
          await cache.mutate(`toys/${step.toy}`, () => this.commitUnseen(attempt, lateCommitMs));
          return die();
        });
      case 'invalidate inside':
        return cache.mutate('orders/1', () => Promise.resolve(invalidate()).then(commit));
      case 'left behind by another':
        return new Promise((resolve, reject) => {
          const later = () => cache.mutate(keys, commit).then(resolve, reject);
          cache.mutate('orders/1', () => void this.fleet.hop(member).then(later)).catch(reject);
        });
      case 'invalidate':
      case 'clear':
        await commit();
        if (step.manner === 'clear') cache.clear();
        else invalidate();
        return cache.acknowledged();
    }
  }

  /** Schedules a late database commit of the write, which the application instance never learns about. */
  private commitUnseen({ cache, member, step, beganAt }: Attempt, afterMs: number): void {
    const { world } = this.fleet;
    const { leaseInForce, leaseRemainingMs } = cache.stats();
    // The instance last reached a leader no earlier than this. It announced the write after `beganAt`, and a valid lease
    // shows when it sent its last successful heartbeat.
    const contactAt = Math.max(beganAt, leaseInForce ? world.now + leaseRemainingMs - leaseMs : 0);
    // An instance that survives keeps reporting the write as in flight for this long, while it retries the
    // invalidation.
    const silentAfterMs = step.manner.includes('dies') ? 0 : 5_000;
    world.schedule(world.now + afterMs, 'commit', () => {
      const price = this.prices.commit(step.toy);
      if (member.role === 'proceeds' || world.now > contactAt + changeMs) return;
      this.counts.abandoned += 1;
      const fromMs = Math.max(world.now, member.process.pausedUntil) + silentAfterMs + changeMs + leaseMs;
      this.prices.promise({ promise: 'Abandoned', toy: step.toy, price, fromMs });
      world.schedule(fromMs, 'read', () => this.readEverywhere(step.toy));
    });
    world.schedule(world.now + afterMs * 0.99, 'read', () => this.readEverywhere(step.toy));
  }
}

function offerOf(toy: Toy): string {
  return `toys/offer of ${toy}`;
}

/**
 * Returns the keys that a write invalidates. The toy's offer, which is computed from its cached price, comes first and
 * the price last, to expose a partly applied invalidation.
 */
function keysOf({ toy, names, at, otherKeys = 0 }: ChangeStep): readonly string[] {
  const others = Array.from({ length: otherKeys }, (_, index) => `toys/${index} of ${at}`);
  if (names === 'key') return [offerOf(toy), ...others, `toys/${toy}`];
  return [...others, names === 'group' ? `groups/${toy}` : 'toys/'];
}

export function outcomeOf(error: unknown): 'failed' | 'refused' | 'unacknowledged' {
  if (error instanceof PlannedFailure) return 'failed';
  const { code } = error as { readonly code?: string };
  if (code === 'cache_change_refused') return 'refused';
  if (code === 'cache_change_unacknowledged') return 'unacknowledged';
  throw error;
}
