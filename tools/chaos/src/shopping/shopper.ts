import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '@toystore/simulate/world/prng';
import type { Shopping } from '../live-run.js';
import { type FrontendClient, FrontendClients } from './frontend-clients.js';
import { callDeadlineMs, placeOrder, retryDelayMs } from './place-order.js';

export type Behaviour =
  /** A shopper that reads a random product at another frontend and at its current one, and then orders the product. */
  | { readonly kind: 'browses'; readonly products: readonly string[] }
  /**
   * A shopper that keeps ordering one product without reading it, rotating through the frontends. It pauses between
   * orders so that other clients can read.
   */
  | { readonly kind: 'buys'; readonly product: string; readonly onSale: () => void };

export interface ShopperOptions extends Shopping {
  readonly id: number;
  readonly random: Prng;
  readonly behaviour: Behaviour;
}

/** The timeout of a shopper's extra read at a second frontend. It is short, because that read is optional. */
const extraReadDeadlineMs = 1_500;
const meanPauseMs = 60;
/**
 * The mean pause between the orders of a `buys` shopper while its product may be sold out. It is long, so that other
 * clients can read the restocked quantity before the product is sold again.
 */
const meanSoldOutPauseMs = 1_000;

/**
 * Orders one or two units at a time until it is stopped. A shopper that gets no response switches to the next frontend.
 */
export async function shop(options: ShopperOptions): Promise<void> {
  const { random, behaviour, bound, journal, stop, id } = options;
  await using frontends = new FrontendClients(options.frontends, { first: id, sessionId: `chaos-${id}` });
  while (!stop.aborted) {
    const name =
      behaviour.kind === 'buys' ? behaviour.product : await poll(random.pick(behaviour.products), frontends, options);
    const salesBefore = journal.sales.length;
    await placeOrder({ name, quantity: random.integer(1, 2), key: randomUUID() }, { ...options, frontends });
    if (behaviour.kind === 'browses') continue;
    if (journal.sales.length > salesBefore) behaviour.onSale();
    frontends.moveOn();
    await sleep(random.between(0, 2 * (bound.mayBeSoldOut(name) ? meanSoldOutPauseMs : meanPauseMs)));
  }
}

async function poll(name: string, frontends: FrontendClients, options: ShopperOptions): Promise<string> {
  if (frontends.other !== frontends.own) await readOnce(frontends.other, name, extraReadDeadlineMs, options);
  if (!(await readOnce(frontends.own, name, callDeadlineMs, options))) {
    frontends.moveOn();
    await sleep(retryDelayMs);
  }
  return name;
}

/**
 * Reads a product and checks it against the writes acknowledged before the request. Returns whether the read succeeded.
 */
async function readOnce(
  { name: frontend, store }: FrontendClient,
  name: string,
  deadlineMs: number,
  { bound, journal, id }: ShopperOptions,
): Promise<boolean> {
  const known = bound.known(name);
  try {
    const response = await store.product(name, { deadlineMs });
    if (response.kind !== 'product') {
      journal.failedReads++;
      return false;
    }
    journal.reads++;
    const wrong = bound.judge(name, response.product, known);
    if (wrong !== undefined) journal.noteStaleRead(`Shopper ${id} at ${frontend}: ${wrong}`);
    return true;
  } catch {
    // A crashed or partitioned frontend is an injected fault, so the failed read is counted and is not a violation.
    journal.failedReads++;
    return false;
  }
}
