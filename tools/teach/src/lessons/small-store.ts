import { Logger } from '@nestjs/common';
import type { OrderOutcome } from '@toystore/contracts';
import { sendCall } from '@toystore/simulate/orders/network/calls';
import { calmLinks } from '@toystore/simulate/orders/network/network';
import { keysOfADay } from '@toystore/simulate/orders/schedule/order-plan';
import { calmGroup } from '@toystore/simulate/orders/store/group-tuning';
import type { ProtocolPoint } from '@toystore/simulate/orders/store/protocol-points';
import { Store } from '@toystore/simulate/orders/store/store';
import { describeOrder } from '@toystore/simulate/recording/describe-call';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { withVirtualGlobals } from '@toystore/simulate/world/virtual-globals';
import type { VirtualProcess } from '@toystore/simulate/world/virtual-process';
import { abridgeOrders } from './abridge-orders.js';
import type { Played, SmallWorld } from './small-world.js';

const order = { key: 'key-1', name: 'tux', quantity: 1 };
const stockAtFirst = 9;
/** This order replica has the highest election priority, so it leads first. */
const firstLeader = 'order-3';
const linkMs = 2;
const lossMs = 200;
/** By this simulated time, a leader has been elected and the caches have leases. */
const openingMs = 2_000;
const endMs = 12_000;
/** Long enough for the messages in flight to arrive, and for the followers to apply what is committed. */
const settleMs = 60;

/** The points on an order's request path at which a lesson can inject a fault. */
const moments = {
  'order arrived at leader': 'the order reaches the leader',
  'sale answered': 'the catalog has sold the toy',
  'sale answer received': 'the leader receives the result of the sale',
  'record proposed': 'the leader has appended the order to its log',
  'order answered': 'the order is committed',
} satisfies Partial<Record<ProtocolPoint, string>>;

const actions = {
  'second click': ['the shopper sends the same order again, through the other frontend', (visit) => visit.sendOrder(1)],
  'lost answer': [
    'the catalog’s responses to the leader are briefly lost',
    ({ store }) => store.network.cut('catalog', firstLeader, store.world.now + lossMs),
  ],
  'broken connection': [
    'the leader’s connection to the catalog breaks',
    ({ store }) => store.network.refuse(firstLeader, 'catalog', store.world.now + linkMs),
  ],
  'lost entries': [
    'the leader’s messages to its followers are briefly lost',
    ({ store }) => {
      for (const { name } of store.replicas) store.network.cut(firstLeader, name, store.world.now + lossMs);
    },
  ],
  'leader dies': ['the leader is killed', ({ store }) => store.kill(firstLeader)],
  'catalog dies': [
    'the catalog is killed',
    ({ store }) => {
      store.kill('catalog');
      store.world.schedule(store.world.now + lossMs / 2, 'restart', () => store.start('catalog'));
    },
  ],
} satisfies Record<string, readonly [sentence: string, act: (visit: Visit) => void]>;

export interface StoreMove {
  readonly kind: keyof typeof actions;
  readonly moment: keyof typeof moments;
}

/** The simulation for the order lessons: the whole store, and one shopper who orders one toy. */
export const smallStore: SmallWorld<StoreMove> = {
  moves: (Object.keys(actions) as StoreMove['kind'][]).flatMap((kind) =>
    (Object.keys(moments) as StoreMove['moment'][]).map((moment) => ({ kind, moment })),
  ),
  movesMax: 2,
  abridge: abridgeOrders,
  play(moves, recorder) {
    Logger.overrideLogger(false);
    const visit = new Visit(recorder);
    return withVirtualGlobals(visit.store.world, () => visit.play(moves));
  },
};

class Visit {
  readonly store: Store;
  private readonly shopper: VirtualProcess;
  private readonly responses: OrderOutcome['kind'][] = [];
  private waiting = 0;

  constructor(private readonly recorder: Recorder | undefined) {
    this.store = new Store({
      seed: 1,
      keepTrace: false,
      recorder,
      host: 'bare',
      stock: { [order.name]: stockAtFirst },
      group: calmGroup,
      keys: keysOfADay,
      links: { ...calmLinks, delayMinMs: linkMs, delayMaxMs: linkMs },
    });
    this.shopper = this.store.world.addProcess('shoppers');
    this.shopper.start();
  }

  async play(moves: readonly StoreMove[]): Promise<Played> {
    const { store, recorder } = this;
    const { world } = store;
    for (const { process } of store.services) store.start(process.name);
    await world.runUntil(openingMs);
    recorder?.forgetDetails();
    recorder?.note(
      `The store is open, and ${store.leader?.name} is the leader. A shopper orders one ${order.name}, of ${stockAtFirst} in stock.`,
      'shoppers',
    );
    let made = 0;
    store.points.watch = (point, at) => {
      for (let move = moves[made]; move?.moment === point; move = moves[made]) {
        const [sentence, act] = actions[move.kind];
        made += 1;
        recorder?.look();
        recorder?.note(`Move ${made}: when ${moments[move.moment]}, ${sentence}.`, at);
        act(this);
      }
    };
    this.sendOrder(0);
    // The simulation's checkers stop the run at violations of internal invariants. Discard those, and continue until
    // there is a violation that the shopper would notice.
    do {
      world.violations.length = 0;
      await world.runUntil(endMs, () => this.harm() !== undefined || this.isOver);
    } while (world.violations.length > 0);
    const harm = this.harm();
    if (harm === undefined) return { kind: made === moves.length ? 'kept' : 'impossible' };
    recorder?.broken(...harm);
    // Let the messages in flight arrive, because the recording would otherwise show them as lost.
    for (const untilMs = world.now + settleMs; recorder !== undefined && world.now < untilMs;) {
      world.violations.length = 0;
      await world.runUntil(untilMs);
    }
    return { kind: 'broken' };
  }

  /** Sends the shopper's order, and retries it with the same idempotency key while its outcome is unknown. */
  sendOrder(frontendOffset: number): void {
    const frontend = this.store.frontends[frontendOffset];
    if (frontend === undefined) throw new RangeError(`there is no frontend at offset ${frontendOffset}`);
    this.waiting += 1;
    void sendCall(this.store.network, {
      from: this.shopper,
      to: frontend.process,
      what: 'POST /orders',
      summary: `Order ${describeOrder(order)}`,
      deadlineMs: endMs,
      serve: () => frontend.placeOrder(order),
    }).then(({ kind }) => {
      this.responses.push(kind);
      const isInDoubt = kind !== 'placed' && this.responses.includes('outcome_unknown');
      this.shopper.after(isInDoubt ? 2_000 : 100, () => {
        this.waiting -= 1;
        if (isInDoubt) this.sendOrder(frontendOffset);
      });
    });
  }

  private get isOver(): boolean {
    return this.waiting === 0 && this.store.catalog.isOpen && this.store.leader?.hasUnrecordedOrders === false;
  }

  private harm(): readonly [promise: string, text: string] | undefined {
    const { catalog, leader } = this.store;
    const sold = catalog.machine?.ledger.list()[0]?.sold ?? 0;
    const placed = leader?.machine?.ledger.orderCount ?? 0;
    if (sold > 1) return ['Sold Once', `The shopper ordered one ${order.name}, but ${sold} were sold.`];
    if (placed > 1)
      return ['Placed If Sold', `One ${order.name} was ordered and sold, and the log has ${placed} orders.`];
    if (!this.isOver) return undefined;
    if (sold > 0 && !this.responses.includes('placed')) {
      return [
        'Nothing Placed',
        `The shopper was told that nothing was placed, and has left. The ${order.name} was sold anyway.`,
      ];
    }
    return sold === placed
      ? undefined
      : ['Placed If Sold', `${sold} ${order.name} is sold, and the log has ${placed} orders.`];
  }
}
