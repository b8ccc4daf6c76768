import { type CoherentCache, type LeaseRenewer, type Load } from '@quorumkit/cache';
import {
  type Endpoint,
  createSubscriberInMemory,
  type HttpResponse,
  type HttpCall,
} from '@quorumkit/cache/internal/testing';
import type { LeaderDirectory } from '@quorumkit/leader';
import { callLeader } from '@toystore/cluster';
import type { OrderOutcome, OrderRequest, OrderResult } from '@toystore/contracts';
import { productKey } from '@toystore/domain/products';
import { failureKindOf, type OrderGroup, SubmitOrder } from '@toystore/domain/frontend';
import { describeOrder } from '../../recording/describe-call.js';
import { sendCall } from '../network/calls.js';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { CatalogRoute } from './catalog-route.js';
import { groupDirectory } from './group-directory.js';
import type { Service } from './service.js';
import type { Store } from './store.js';

/** A product as a shopper sees it, with the position in the catalog's log that it was read at. */
export interface ProductSeen {
  readonly quantity: number;
  readonly sequence: number;
}

export type ReadResponse =
  | { readonly kind: 'product'; readonly seen: ProductSeen }
  | { readonly kind: 'absent' }
  | { readonly kind: 'unavailable' };

/** How long after an order's deadline its response may arrive without counting as a liveness violation. */
const responseSlackMs = 20;

interface Run {
  readonly catalog: CatalogRoute;
  readonly cache: CoherentCache;
  readonly lease: LeaseRenewer;
  readonly invalidations: Endpoint;
  readonly directory: LeaderDirectory;
  readonly placeOrder: SubmitOrder;
  readonly orders: OrderGroup;
}

/** A simulated frontend. It caches products under a lease from the catalog, and sends orders to the current leader. */
export class Frontend implements Service {
  readonly process: VirtualProcess;
  private run: Run | undefined;

  constructor(
    private readonly store: Store,
    readonly name: string,
  ) {
    this.process = store.world.addProcess(name);
  }

  begin(): void {
    const { store, process, name } = this;
    const catalog = new CatalogRoute(store, process, this.store.timing.toCatalogOfFrontends);
    const owner = {
      call: (call: HttpCall): Promise<HttpResponse> => catalog.callLeading(call),
      close: () => Promise.resolve(),
    };
    const { cache, lease, endpoint } = createSubscriberInMemory(
      {
        subscriberId: name,
        fillTimeoutMs: store.timing.fillTimeoutMs,
        leaseMarginMs: 20,
        heartbeatMs: this.store.timing.leaseHeartbeatMs,
        capacity: 2,
      },
      { scheduler: process.scheduler(), owner },
    );
    const directory = groupDirectory(store, process, {
      group: 'orders',
      members: store.firstMembers,
      find: (id) => store.replica(id),
      ...store.timing.toOrders,
    });
    const group = this.orderGroup(directory);
    const options = { deadlineMs: this.store.timing.orderDeadlineMs };
    this.run = {
      catalog,
      cache,
      lease,
      invalidations: endpoint,
      directory,
      placeOrder: new SubmitOrder(group, options),
      orders: group,
    };
    lease.start();
    directory.start();
    catalog.start();
  }

  lose(): void {
    this.run = undefined;
  }

  /** The position in the catalog's log at which the cached product was read. */
  cachedSequence(product: string): number | undefined {
    return this.run?.cache.explain(productKey(product)).version?.sequence;
  }

  /** Handles a cache invalidation (a DELETE request) from the catalog. */
  invalidated(call: HttpCall): HttpResponse {
    const { run, store, name } = this;
    store.points.reach('DELETE arrived', name);
    return run?.invalidations(call) ?? { status: 503, headers: {}, body: Buffer.from('{}') };
  }

  async read(product: string): Promise<ReadResponse> {
    const { run } = this;
    if (run === undefined) return { kind: 'unavailable' };
    try {
      const seen = await run.cache.fetch<ProductSeen>(productKey(product), () => this.load(run.catalog, product));
      return seen === undefined ? { kind: 'absent' } : { kind: 'product', seen };
    } catch {
      // The catalog could not be reached in time, so the shopper gets a 503.
      return { kind: 'unavailable' };
    }
  }

  async placeOrder(order: OrderRequest): Promise<OrderOutcome> {
    const { run, store, name } = this;
    if (run === undefined) return { kind: 'no_leader', detail: 'starting' };
    store.points.reach('order arrived at frontend', name);
    const onResponse = this.expectResponse(order.key);
    const { outcome } = await run.placeOrder.execute(order);
    onResponse();
    if (outcome.kind === 'placed') store.points.reach('shopper answered', name);
    return outcome;
  }

  /** Reports a liveness violation unless the returned function is called by the order's deadline. */
  private expectResponse(key: string): () => void {
    const { process, store, name } = this;
    let hasResponded = false;
    const check = (): void => {
      if (!hasResponded)
        store.world.violate('Liveness', `${name} has not responded to the order of ${key} by its deadline`);
    };
    // Use two chained timers. After a process pause, all overdue timers fire together, so a single timer could run
    // `check` before the order's own timeout has produced a response.
    process.after(
      this.store.timing.orderDeadlineMs + responseSlackMs / 2,
      () => void process.after(responseSlackMs / 2, check),
    );
    return () => {
      hasResponded = true;
    };
  }

  async findOrder(number: number): Promise<OrderResult | { readonly kind: 'no_leader' }> {
    const { run } = this;
    if (run === undefined) return { kind: 'no_leader' };
    try {
      return await callLeader(run.orders, { deadlineMs: this.store.timing.orderDeadlineMs }, (leader, options) =>
        run.orders.replica(leader).getOrder(number, options),
      );
    } catch (error) {
      if (failureKindOf(error) === 'final') throw error;
      return { kind: 'no_leader' };
    }
  }

  private async load(route: CatalogRoute, product: string): ReturnType<Load<ProductSeen>> {
    const response = await route.send({
      what: `GET /products/${product}`,
      deadlineMs: this.store.timing.readDeadlineMs,
      serve: (catalog) => {
        const { readMs } = this.store;
        if (readMs === 0) return catalog.product(product);
        return new Promise<void>((resolve) => catalog.process.after(readMs, resolve)).then(() =>
          catalog.product(product),
        );
      },
    });
    switch (response.kind) {
      case 'stock': {
        const { quantity, epoch, sequence } = response.stock;
        return { value: { quantity, sequence }, epoch, sequence };
      }
      case 'absent':
        return { absent: true, epoch: response.epoch, sequence: response.sequence };
      case 'unavailable':
        throw new Error(response.detail);
    }
  }

  private orderGroup(directory: LeaderDirectory): OrderGroup {
    const { store, process, name } = this;
    return {
      call: (fn, options) => directory.call(fn, options),
      replica: ({ id }) => {
        const replica = this.store.replica(id);
        return {
          placeOrder: async (order) => {
            const { deadlineMs, signal } = order;
            const response = await sendCall(store.network, {
              from: process,
              to: replica.process,
              what: 'POST /orders',
              summary: `Order ${describeOrder(order)}`,
              mayRepeat: false,
              deadlineMs,
              signal,
              serve: () => replica.placeOrderHere(order),
            });
            if (response.kind === 'placed') store.points.reach('answer received', name);
            return response;
          },
          getOrder: (number, { deadlineMs = 1_000, signal } = {}) =>
            sendCall(store.network, {
              from: process,
              to: replica.process,
              what: `GET /orders/${number}`,
              deadlineMs,
              signal,
              serve: () => replica.findOrderHere(number, deadlineMs),
            }),
        };
      },
    };
  }
}
