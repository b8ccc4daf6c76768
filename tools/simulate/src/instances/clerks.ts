import type { Application, Fleet, Member } from './fleet.js';
import { type CountStep, type ReadPath, type RestockStep, type Toy } from './plan.js';
import { outcomeOf } from './shoppers.js';
import { readStock, startTask } from './stock-access.js';
import { Stock } from './stock.js';

interface Commit {
  readonly member: Member;
  readonly application: Application;
  readonly toy: Toy;
  readonly revision: number;
}

/** Reads and writes stock through nested loads, and checks each response. */
export class Clerks {
  readonly counts = { 'stock reads': 0, 'stock loads': 0, 'stock writes': 0 };
  /** The reads and writes in flight. */
  readonly open = new Set<object>();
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
    { toy, path, lastsMs }: Omit<CountStep, 'kind' | 'at' | 'paths'> & { path: ReadPath },
  ): Promise<void> {
    const { world } = this.fleet;
    const reader = `${member.process.name} (${path})`;
    const check = this.stock.readStarted(toy, reader);
    const load = async (quantity: number) => {
      if (member.role === 'serves') this.counts['stock loads'] += 1;
      world.note(() => `${reader} loads the stock of ${toy} = ${quantity}`);
      await this.fleet.hop(member, lastsMs);
      return quantity;
    };
    const query = () => load(this.stock.quantityOf(toy));
    this.counts['stock reads'] += 1;
    try {
      check(await readStock(application, path, { toy, query, render: load }));
    } catch (error) {
      world.violate('Readable', `${reader}: ${String(error)}`);
    }
  }

  private async write(member: Member, application: Application, step: RestockStep): Promise<void> {
    const { world, members } = this.fleet;
    const { toy, path, quantity, lastsMs, readsDuring, readsAfter } = step;
    const readEverywhere = (paths: readonly ReadPath[]) =>
      members.forEach((other) => this.count(other, { toy, paths, lastsMs: 0 }));
    let revision: number | undefined;
    const update = async () => {
      await new Promise<void>((resolve) => member.process.after(lastsMs, resolve));
      readEverywhere(readsDuring);
      await this.fleet.hop(member);
      revision = this.stock.commit(toy, quantity);
      await this.fleet.hop(member);
    };
    const outcome = await application.cache
      .mutate(path === 'mutate' ? `stock/${toy}` : 'stock/', update)
      .then(() => (member.role === 'proceeds' ? 'unconfirmed' : 'acknowledged'), outcomeOf);
    world.trace(`${member.process.name}: the stock of ${toy} = ${quantity} (${path}) is ${outcome}`);
    if (revision === undefined) return;
    this.counts['stock writes'] += 1;
    this.ended.push({ member, application, toy, revision });
    if (outcome === 'acknowledged') this.stock.guarantee({ guarantee: 'Acknowledged', toy, revision });
    readEverywhere(readsAfter);
  }
}
