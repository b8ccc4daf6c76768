import type { World } from '../world/world.js';
import type { Toy } from './plan.js';

interface Duty {
  readonly promise: string;
  readonly toy: Toy;
  readonly price: number;
  readonly fromMs: number;
}

/**
 * A model of the database and of the prices that readers are guaranteed to see. Prices only rise, so a lower price is
 * older.
 */
export class Prices {
  readonly committed: Record<Toy, number> = { tux: 0, fox: 0, owl: 0 };
  private readonly duties: Duty[] = [];

  constructor(private readonly world: World) {}

  commit(toy: Toy): number {
    this.world.trace(`the database commits ${toy} = ${this.committed[toy] + 1}`);
    return (this.committed[toy] += 1);
  }

  promise(duty: Duty): void {
    this.duties.push(duty);
  }

  /** Call this when a read arrives. The returned function checks that the price in the response is not stale. */
  readStarted(toy: Toy, instance: string): (price: number) => void {
    const due = this.duties.filter((duty) => duty.toy === toy && duty.fromMs <= this.world.now);
    return (price) => {
      const broken = due.find((duty) => price < duty.price);
      if (broken === undefined) return;
      const what = `${instance} shows ${toy} = ${price}; ${broken.price} is due since ${broken.fromMs.toFixed(1)} ms`;
      this.world.violate(broken.promise, what);
    };
  }
}
