import { isSameContent, type OrderRequest } from '@toystore/contracts';
import type { Freshness } from '../checks/freshness.js';
import { checkCost } from '../checks/order-cost.js';
import { checkLimit } from '../checks/order-limit.js';
import { checkTime } from '../checks/order-time.js';
import { sendCall } from '../network/calls.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { type Prng } from '../../world/prng.js';
import { generateLimit } from '../schedule/generate-limits.js';
import type { OrderPlan } from '../schedule/order-plan.js';
import type { Frontend } from './frontend.js';
import type { Store } from './store.js';

export type PlannedOrder = OrderRequest;

export type FinalResponse =
  { readonly kind: 'placed'; readonly number: number } | { readonly kind: 'refused'; readonly why: string };

export interface OrderRecord {
  readonly request: PlannedOrder;
  /** Undefined until there is a definite response, or if the shopper gave up without one. */
  response: FinalResponse | undefined;
  /** Whether every response so far guaranteed that this order was not placed. */
  nothingPlaced: boolean;
  walkedAway: boolean;
  /** The highest cost that each request has accepted, in cents. */
  readonly limits: number[];
}

type Habits = Omit<OrderPlan['shoppers'], 'wishes'>;

/** One request of a shopper. `outcome` is the kind of its response, or `failed` if there was none. */
export interface ShopperCall {
  readonly what: string;
  readonly outcome: string;
  readonly tookMs: number;
}

/** A request can still take effect this long after the shopper sent it. */
const lateMsMax = 8_000;

/** The share of shoppers that do not retry after an error response that says that their order was not placed. */
const gaveUpShare = 0.3;

/** The shoppers that call the frontends. No fault is injected into their own process. */
export class Shoppers {
  readonly records: OrderRecord[] = [];
  readonly process: VirtualProcess;
  onCall: ((call: ShopperCall) => void) | undefined;
  reads = 0;
  /** The number of order requests that got no definite response. */
  unanswered = 0;
  /** The number of shoppers that have not finished. */
  busy = 0;
  private readonly random: Prng;
  private lastKey = 0;

  constructor(
    private readonly store: Store,
    private readonly freshness: Freshness,
  ) {
    this.process = store.world.addProcess('shoppers');
    this.process.start();
    this.random = this.process.random;
  }

  /** Starts one shopper, which alternates between reading and ordering until it has tried all of its orders. */
  begin(wishes: readonly Omit<PlannedOrder, 'key'>[], habits: Habits): void {
    this.busy += 1;
    this.process.after(this.random.between(0, habits.pauseMsMax), () => {
      void this.shop(wishes, habits).then(() => {
        this.busy -= 1;
      });
    });
  }

  /** Places one order under a new key, and retries until it gets a definite response. */
  async order(request: Omit<PlannedOrder, 'key'>, impatience = 0): Promise<OrderRecord> {
    this.lastKey += 1;
    const record: OrderRecord = {
      request: { ...request, key: `key-${this.lastKey}` },
      response: undefined,
      nothingPlaced: true,
      walkedAway: false,
      limits: [],
    };
    this.records.push(record);
    const isDouble = this.random.chance(0.15);
    if (isDouble) record.nothingPlaced = false;
    await Promise.all([this.request(record, impatience), ...(isDouble ? [this.request(record, impatience)] : [])]);
    return record;
  }

  async read(name: string, frontend = this.random.pick(this.store.frontends)): Promise<void> {
    this.reads += 1;
    const mark = this.freshness.begin(name);
    try {
      const response = await this.call(frontend, `GET /products/${name}`, () => frontend.read(name));
      if (response.kind === 'product') this.freshness.end(mark, response.seen, frontend.name);
    } catch (error) {
      ignoreCallFailure(error);
    }
  }

  /** Reads back every acknowledged order and compares it with the shopper's record. */
  async verify(): Promise<void> {
    for (const { request, response } of this.records) {
      if (response?.kind === 'placed') await this.compare(request, response.number);
    }
  }

  private async compare(request: PlannedOrder, number: number): Promise<void> {
    for (let tries = 0; tries < 20; tries++) {
      const frontend = this.store.frontends[tries % this.store.frontends.length] as Frontend;
      const found = await this.call(frontend, `GET /orders/${number}`, () => frontend.findOrder(number)).catch(
        ignoreCallFailure,
      );
      if (found?.kind === 'order') {
        if (isSameContent(found.order, request)) return;
        return this.store.world.violate(
          'Acknowledged Stays',
          `order ${number} is ${JSON.stringify(found.order)}, its shopper ordered ${JSON.stringify(request)}`,
        );
      }
      if (found?.kind === 'absent')
        return this.store.world.violate(
          'Acknowledged Stays',
          `order ${number} of ${request.key} was acknowledged and is not found`,
        );
      await this.pause(100);
    }
    this.store.world.violate('Liveness', `order ${number} cannot be read after everything has healed`);
  }

  private async shop(wishes: readonly Omit<PlannedOrder, 'key'>[], { pauseMsMax, impatience }: Habits): Promise<void> {
    for (const request of wishes) {
      await this.read(request.name);
      const record = await this.order(request, impatience);
      if (record.response?.kind === 'placed') {
        await Promise.all([
          ...this.store.frontends.map((frontend) => this.read(request.name, frontend)),
          this.lookUp(record),
        ]);
      }
      await this.pause(this.random.between(0, pauseMsMax));
    }
  }

  /** Retries with the same key, at any frontend, until there is a definite response. */
  private async request(record: OrderRecord, impatience: number): Promise<void> {
    const { request } = record;
    const until = this.store.world.now + this.store.options.keys.clientLifeMs - lateMsMax;
    for (;;) {
      const frontend = this.random.pick(this.store.frontends);
      try {
        const sent = this.withLimit(record);
        const outcome = await this.call(frontend, 'POST /orders', () => frontend.placeOrder(sent));
        checkLimit(this.store, request, { outcome, limits: record.limits });
        if (outcome.kind === 'price_too_high')
          return this.receive(record, { kind: 'refused', why: `${outcome.kind} at ${outcome.price}` });
        if (outcome.kind === 'placed') {
          const { orderNumber: number, cost, time } = outcome;
          this.receive(record, { kind: 'placed', number });
          checkTime(this.store, `the response to ${request.key}`, { number, time });
          return checkCost(this.store, `the response to ${request.key}`, { number, cost });
        }
        if (outcome.kind === 'insufficient_stock' || outcome.kind === 'unknown_product')
          return this.receive(record, { kind: 'refused', why: outcome.kind });
        if (outcome.kind === 'key_reused' || outcome.kind === 'invalid')
          return this.store.world.violate('Known Answers', `${request.key} gets the response ${outcome.kind}`);
        this.unanswered += 1;
        if (outcome.kind === 'outcome_unknown') record.nothingPlaced = false;
        else {
          this.expectNothing(record, outcome.kind);
          if (this.random.chance(gaveUpShare)) {
            record.walkedAway = true;
            return;
          }
        }
      } catch (error) {
        ignoreCallFailure(error);
        this.unanswered += 1;
        if ((error as { readonly definite: boolean }).definite !== true) record.nothingPlaced = false;
      }
      if (this.random.chance(impatience) || this.store.world.now >= until) {
        record.walkedAway = true;
        return;
      }
      await this.pause(this.random.between(20, 200));
    }
  }

  /** Returns the next request of an order. Some repeats of an order with a limit have another limit, or none. */
  private withLimit({ request, limits }: OrderRecord): PlannedOrder {
    const isChanged = request.maxCostCents !== undefined && limits.length > 0 && this.random.chance(0.5);
    const sent = isChanged ? { ...request, maxCostCents: generateLimit(this.random, request.quantity) } : request;
    limits.push(sent.maxCostCents ?? Infinity);
    return sent;
  }

  /** Checks that the order really does not exist when a response guarantees that it was not placed. */
  private expectNothing({ request, nothingPlaced }: OrderRecord, response: string): void {
    const intent = this.store.truth.intentOfKey.get(request.key);
    if (nothingPlaced && intent !== undefined)
      this.store.world.violate(
        'Nothing Placed',
        `${request.key} gets the response ${response}, but has intent ${intent}`,
      );
  }

  /** Checks that a lookup never reports an acknowledged order as missing, regardless of faults. */
  private async lookUp({ response }: OrderRecord): Promise<void> {
    if (response?.kind !== 'placed') return;
    const { number } = response;
    const frontend = this.random.pick(this.store.frontends);
    const found = await this.call(frontend, `GET /orders/${number}`, () => frontend.findOrder(number)).catch(
      ignoreCallFailure,
    );
    if (found?.kind === 'absent')
      this.store.world.violate(
        'Acknowledged Stays',
        `order ${number} was acknowledged, and ${frontend.name} reports that it does not exist`,
      );
  }

  private receive(record: OrderRecord, response: FinalResponse): void {
    const { request } = record;
    this.store.world.trace(`${request.key} received ${JSON.stringify(response)}`);
    if (record.response !== undefined && JSON.stringify(record.response) !== JSON.stringify(response)) {
      this.store.world.violate(
        'Same Outcome',
        `${request.key} receives ${JSON.stringify(response)}, but earlier received ${JSON.stringify(record.response)}`,
      );
    }
    record.response = response;
    if (response.kind === 'placed') this.freshness.acknowledged(request);
    else if (this.settled(request.key) !== 'refused')
      this.store.world.violate(
        'Known Answers',
        `${request.key} is reported as rejected, but it is ${this.settled(request.key)}`,
      );
  }

  private settled(key: string): string {
    const { truth } = this.store;
    const intent = truth.intentOfKey.get(key);
    return (intent === undefined ? undefined : truth.settlements.get(intent)?.kind) ?? 'open';
  }

  private call<T extends { readonly kind: string }>(
    to: Frontend,
    what: string,
    serve: () => T | Promise<T>,
  ): Promise<T> {
    const { world, timing } = this.store;
    const sentAt = world.now;
    const response = sendCall(this.store.network, {
      from: this.process,
      to: to.process,
      what,
      deadlineMs: timing.shopperDeadlineMs,
      mayRepeat: false,
      serve,
    });
    const report = (outcome: string): void => this.onCall?.({ what, outcome, tookMs: world.now - sentAt });
    response.then(
      ({ kind }) => report(kind),
      () => report('failed'),
    );
    return response;
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.process.after(ms, resolve, 'pause'));
  }
}

/** Faults are expected to make calls fail. Any other exception is a bug. */
export function ignoreCallFailure(error: unknown): undefined {
  if (typeof (error as { readonly definite?: unknown }).definite !== 'boolean') throw error;
  return undefined;
}
