import { FillTimeoutError } from '@quorumkit/cache';
import type { Application, Fleet, Member } from './fleet.js';
import { type CountStep, type ReadPath, type RestockStep, type Toy } from './plan.js';
import { outcomeOf } from './shoppers.js';
import { readStock, startTask, writeStock } from './stock-access.js';
import { Stock } from './stock.js';

/** An instance stops retrying a call shortly before its `waitMs` of 5 s has passed. */
const retriesMs = 4_800;
const fillTimeoutMs = 5_000;

interface Commit {
  readonly member: Member;
  readonly application: Application;
  readonly toy: Toy;
  readonly revision: number;
}

/** Reads and writes stock through the cache-manager bridge and nested loads, and checks each response. */
export class Clerks {
  readonly counts = { 'stock reads': 0, 'stock loads': 0, 'stock writes': 0 };
  /** The reads and writes in flight. */
  readonly open = new Set<object>();
  /** The application of each `get` that may have missed, and whose `set` has not been called yet. */
  private readonly misses = new Set<{ readonly application: Application }>();
  private readonly stock: Stock;
  private readonly ended: Commit[] = [];

  constructor(private readonly fleet: Fleet) {
    this.stock = new Stock(fleet.world);
  }

  count(member: Member, { toy, paths, ...timing }: Omit<CountStep, 'kind' | 'at'>): void {
    for (const path of paths)
      this.on(member, (application) => this.read(member, application, { toy, path, ...timing }));
  }

  restock(member: Member, step: RestockStep): void {
    this.on(member, (application) => this.write(member, application, step));
  }

  /** Long after the faults, every instance that is still running must have sent the invalidations for its writes. */
  requireInvalidationsSent(): void {
    for (const { member, application, toy, revision } of this.ended)
      if (member.running === application) this.stock.guarantee({ guarantee: 'Told Later', toy, revision });
  }

  private on(member: Member, act: (application: Application) => Promise<void>): void {
    startTask(member, async (application) => {
      this.open.add(act);
      member.process.onKilled(() => this.open.delete(act));
      await act(application);
      this.open.delete(act);
    });
  }

  private async read(
    member: Member,
    application: Application,
    { toy, path, lastsMs, withinMs = Infinity }: Omit<CountStep, 'kind' | 'at' | 'paths'> & { path: ReadPath },
  ): Promise<void> {
    const { world } = this.fleet;
    const reader = `${member.process.name} (${path})`;
    const check = this.stock.readStarted(toy, reader);
    const beganAt = world.now;
    const load = async (quantity: number) => {
      if (member.role === 'serves') this.counts['stock loads'] += 1;
      world.note(() => `${reader} loads the stock of ${toy} = ${quantity}`);
      await this.fleet.hop(member, lastsMs);
      return quantity;
    };
    const query = () => {
      const miss = { application };
      if (path.endsWith('cache-aside')) this.misses.add(miss);
      return load(this.stock.quantityOf(toy)).finally(() => this.misses.delete(miss));
    };
    this.counts['stock reads'] += 1;
    try {
      check(await readStock(application, path, { toy, query, render: load }));
      if (world.now - beganAt > withinMs) world.violate('Readable', `${reader} took more than ${withinMs} ms`);
    } catch (error) {
      const wasPaused = member.process.pausedUntil > Math.max(0, beganAt - fillTimeoutMs);
      if (!(error instanceof FillTimeoutError && wasPaused)) world.violate('Readable', `${reader}: ${String(error)}`);
    }
  }

  private async write(member: Member, application: Application, step: RestockStep): Promise<void> {
    const { world, members } = this.fleet;
    const { toy, path, quantity, lastsMs, readsDuring, readsAfter } = step;
    const readEverywhere = (paths: readonly ReadPath[]) =>
      members.forEach((other) => this.count(other, { toy, paths, lastsMs: 0 }));
    let revision: number | undefined;
    let updatedAt = 0;
    let mayFollowOtherMiss = false;
    const update = async () => {
      const miss = { application };
      if (path === 'get, then set') this.misses.add(miss);
      await new Promise<void>((resolve) => member.process.after(lastsMs, resolve));
      readEverywhere(readsDuring);
      await this.fleet.hop(member);
      revision = this.stock.commit(toy, quantity);
      await this.fleet.hop(member);
      updatedAt = world.now;
      this.misses.delete(miss);
      // Outside HTTP requests, a `set` may belong to any open miss of its key.
      mayFollowOtherMiss = path.endsWith('set') && [...this.misses].some((other) => other.application === application);
      // The cache cannot order two writers whose `set` calls arrive in the opposite order to their commits, so a writer
      // sets the latest quantity.
      return this.stock.quantityOf(toy);
    };
    const outcome = await writeStock(application, path, { toy, update }).then(({ followsMiss }) => {
      // A `set` that follows a miss also resolves when it gives up on the leader.
      const mayHaveGivenUp = !application.cache.stats().leaseInForce || world.now - updatedAt >= retriesMs;
      return member.role === 'proceeds' || ((followsMiss || mayFollowOtherMiss) && mayHaveGivenUp)
        ? 'unconfirmed'
        : 'acknowledged';
    }, outcomeOf);
    world.trace(`${member.process.name}: the stock of ${toy} = ${quantity} (${path}) is ${outcome}`);
    if (revision === undefined) return;
    this.counts['stock writes'] += 1;
    this.ended.push({ member, application, toy, revision });
    if (outcome === 'acknowledged') this.stock.guarantee({ guarantee: 'Acknowledged', toy, revision });
    readEverywhere(readsAfter);
  }
}
