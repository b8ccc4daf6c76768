import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '@toystore/simulate/world/prng';
import type { Shopping } from '../live-run.js';
import { type FrontendClient, FrontendClients } from './frontend-clients.js';
import { callDeadlineMs, placeOrder, retryDelayMs } from './place-order.js';

export type Habit =
  /** Looks at any product, at the next frontend and at its own, and orders it. */
  | { readonly kind: 'browses'; readonly products: readonly string[] }
  /** Orders one product unseen, each time at the next frontend, with pauses in which others read. */
  | { readonly kind: 'buys'; readonly product: string; readonly onSale: () => void };

export interface ShopperOptions extends Shopping {
  readonly id: number;
  readonly random: Prng;
  readonly habit: Habit;
}

/** A look at another frontend is an extra: it may not keep the shopper from shopping. */
const glanceDeadlineMs = 1_500;
const meanPauseMs = 60;
/** Longer, so that what is restocked meanwhile is looked at before it is sold. */
const meanSoldOutPauseMs = 1_000;

/** Orders one or two of a product at a time until told to stop. Who gets no answer goes on at the next frontend. */
export async function shop(options: ShopperOptions): Promise<void> {
  const { random, habit, bound, journal, stop, id } = options;
  const frontends = new FrontendClients(options.frontends, { first: id, sessionId: `chaos-${id}` });
  try {
    while (!stop.aborted) {
      const name =
        habit.kind === 'buys' ? habit.product : await lookAt(random.pick(habit.products), frontends, options);
      const salesBefore = journal.sales.length;
      await placeOrder({ name, quantity: random.integer(1, 2), key: randomUUID() }, { ...options, frontends });
      if (habit.kind === 'browses') continue;
      if (journal.sales.length > salesBefore) habit.onSale();
      frontends.moveOn();
      await sleep(random.between(0, 2 * (bound.mayBeSoldOut(name) ? meanSoldOutPauseMs : meanPauseMs)));
    }
  } finally {
    await frontends.close();
  }
}

async function lookAt(name: string, frontends: FrontendClients, options: ShopperOptions): Promise<string> {
  if (frontends.other !== frontends.own) await readOnce(frontends.other, name, glanceDeadlineMs, options);
  if (!(await readOnce(frontends.own, name, callDeadlineMs, options))) {
    frontends.moveOn();
    await sleep(retryDelayMs);
  }
  return name;
}

/** Whether the product was shown. What is shown is judged here, by what was acknowledged when it was asked for. */
async function readOnce(
  { name: frontend, store }: FrontendClient,
  name: string,
  deadlineMs: number,
  { bound, journal, id }: ShopperOptions,
): Promise<boolean> {
  const known = bound.known(name);
  try {
    const answer = await store.product(name, { deadlineMs });
    if (answer.kind !== 'product') {
      journal.failedReads++;
      return false;
    }
    journal.reads++;
    const wrong = bound.judge(name, answer.product, known);
    if (wrong !== undefined) journal.noteStaleRead(`Shopper ${id} at ${frontend}: ${wrong}`);
    return true;
  } catch {
    // A frontend that is down or cut off is one of the faults of the run; it is counted, not judged.
    journal.failedReads++;
    return false;
  }
}
