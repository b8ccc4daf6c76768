import type { World } from '../world/world.js';
import type { Toy } from './plan.js';

interface Duty {
  readonly guarantee: string;
  readonly toy: Toy;
  readonly revision: number;
}

/**
 * A model of the quantities in the database. Unlike a price, a quantity can return to an earlier value, so a response
 * is stale only if no revision since the guaranteed one has its value.
 */
export class Stock {
  private readonly revisions: Record<Toy, number[]> = { tux: [0], fox: [0], owl: [0] };
  private readonly duties: Duty[] = [];

  constructor(private readonly world: World) {}

  quantityOf(toy: Toy): number {
    return this.revisions[toy].at(-1) as number;
  }

  /** Returns the new revision. */
  commit(toy: Toy, quantity: number): number {
    this.world.trace(`the database commits the stock of ${toy} = ${quantity}`);
    return this.revisions[toy].push(quantity) - 1;
  }

  guarantee(duty: Duty): void {
    this.duties.push(duty);
  }

  /** Call this when a read arrives. The returned function checks that the quantity in the response is not stale. */
  readStarted(toy: Toy, reader: string): (quantity: number) => void {
    const due = this.duties.filter((duty) => duty.toy === toy);
    const revisions = this.revisions[toy];
    return (quantity) => {
      const broken = due.find(({ revision }) => !revisions.includes(quantity, revision));
      if (broken === undefined) return;
      const allowed = revisions.slice(broken.revision).join(' or ');
      this.world.violate(broken.guarantee, `${reader} shows the stock of ${toy} = ${quantity} instead of ${allowed}`);
    };
  }
}
