import { type Edit, mutantsIn } from '../../mutants/mutant.js';

const order = 'domain/dist/order';
const catalog = 'domain/dist/catalog';

/**
 * A code edit that stops the order leader from resynchronizing with the catalog (`POST /tills`) after an outage. That
 * call recovers the sales that the order log lacks, which would hide the bugs of the mutants that include this edit.
 */
const noNewSession: Edit = [
  `${order}/batching/sales-batcher.js`,
  'giveUp() {\n        this.session = undefined;',
  'giveUp() {',
];

const source = 'docs/internals/decisions.md#an-order-is-sold-first-recorded-once-and-only-rolls-forward';
const deliverySource = 'docs/store/catalog.md#correcting-the-catalog';
const limitSource = 'docs/internals/decisions.md#a-refusal-for-the-price-is-logged-as-a-placeholder';
const costSource = 'docs/internals/decisions.md#costs-never-raise-the-log-version';

/** Mutants of the usual order path: the catalog sells the stock, then one consensus round records the order. */
export const salesMutants = mutantsIn('libs', { source, breaks: 'One Intent a Key' }, [
  {
    name: 'session forgets what it sold',
    description: 'A new leader does not learn about sales that were never recorded.',
    rule: 'The catalog keeps the full details of each sale until the order log contains it.',
    likelySeed: 44,
    edits: [
      [
        `${catalog}/stock/sales-sessions.js`,
        'return { till: session, first: this.recordedThrough + 1, open: [...this.sales] };',
        'return { till: session, first: this.recordedThrough + this.sales.length + 1, open: [] };',
      ],
    ],
  },
  {
    name: 'session forgets keys',
    description: 'A new leader learns about sales, but not about their idempotency keys.',
    rule: 'The catalog keeps the idempotency key of each sale that the order log may lack.',
    likelySeed: 31,
    edits: [
      [
        `${catalog}/stock/sales-sessions.js`,
        'this.sales.push(sale);',
        'this.sales.push({ ...sale, key: `lost-${this.recordedThrough + this.sales.length}` });',
      ],
    ],
  },
  {
    name: 'orders taken before the session is open',
    description: 'A new leader sells again what its predecessor has sold.',
    rule: 'A new leader learns what was sold before it accepts orders.',
    likelySeed: 31,
    edits: [
      [`${order}/batching/sales-batcher.js`, 'return this.session !== undefined;', 'return true;'],
      [`${order}/batching/pending-orders.js`, 'const known = this.byKey.get(sale.key) ?? {', 'const known = {'],
      [
        `${order}/batching/pending-orders.js`,
        "if (order.stage === 'sold' || this.byKey.get(order.key) !== order)",
        "if (order.stage !== 'waiting' && this.byKey.get(order.key) !== order)",
      ],
    ],
  },
  {
    name: 'earlier sessions go on selling',
    description: 'The catalog sells for a deposed leader.',
    rule: 'The catalog rejects sales from an earlier leader after a new leader has opened its session.',
    breaks: 'Terms Rise',
    likelySeed: 14,
    edits: [
      [`${catalog}/stock/sales-sessions.js`, 'return till === this.session && first', 'return first'],
      [`${catalog}/sales/take-sales.js`, 'if (batch.term < term)', 'if (false)'],
      [
        `${catalog}/stock/stock-ledger.js`,
        'sellBatch({ term, till, first, recordedThrough, orders }) {\n        if (term < this.highestTerm)',
        'sellBatch({ term, till, first, recordedThrough, orders }) {\n        if (false)',
      ],
    ],
  },
  {
    name: 'session opened before the log is applied',
    description: 'A new leader assumes that all open sales are recorded.',
    rule: 'A new leader applies its log before it looks for sales that are missing from the log.',
    likelySeed: 31,
    edits: [
      [
        `${order}/batching/pending-orders.js`,
        'this.sold = items.slice(Math.max(0, recordedThrough + 1 - first));',
        'this.sold = [];',
      ],
    ],
  },
  {
    name: 'concurrent requests with one key both sold',
    description: 'Two concurrent requests with the same idempotency key both result in a sale.',
    rule: 'Requests with the same idempotency key are one order, even before the log contains it.',
    likelySeed: 2,
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        'const taken = this.pending.find(order.key) ?? this.pending.add(order);',
        'const taken = this.pending.add(order);',
      ],
    ],
  },
  {
    name: 'unanswered sale given up',
    description: 'A leader abandons a sale whose response was lost.',
    rule: 'A leader retries a sale with the same number until it receives a response.',
    breaks: 'Liveness',
    likelySeed: 51,
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        'if (!reachability.isReachable)',
        'this.pending.sent = []; if (!reachability.isReachable)',
      ],
      noNewSession,
    ],
  },
  {
    name: 'sale retried under a new number',
    description: 'A leader retries a sale whose response was lost as a new sale.',
    rule: 'A leader retries a sale with the same number until it receives a response.',
    likelySeed: 51,
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        'if (!reachability.isReachable)',
        'if (this.session !== undefined) this.pending.next += this.pending.sent.length; if (!reachability.isReachable)',
      ],
      noNewSession,
      [
        `${catalog}/stock/sales-sessions.js`,
        'first > this.recordedThrough && first <= next',
        'first > this.recordedThrough',
      ],
    ],
  },
  {
    name: 'unconfirmed sale reported as not placed',
    description: 'A leader rejects an order that the catalog may have sold.',
    rule: 'When the catalog is down, a leader rejects an order only if no request for it can have reached the catalog.',
    breaks: 'Nothing Placed',
    likelySeed: 84,
    edits: [[`${order}/batching/pending-orders.js`, 'if (this.timesSent === 1)', 'if (true)']],
  },
  {
    name: 'repeated sale sold again',
    description: 'Each duplicate of a sale reduces the stock.',
    rule: 'The catalog executes a retried sale only once.',
    breaks: 'Sold Once',
    likelySeed: 14,
    edits: [
      [
        `${catalog}/stock/sales-sessions.js`,
        'return sale === undefined ? undefined : resultOf(sale);',
        'return undefined;',
      ],
    ],
  },
  {
    name: 'sale recorded as often as it is proposed',
    description: 'A sale that is proposed twice becomes two orders.',
    rule: 'A sale that is in the log twice creates only one order.',
    breaks: 'Same Outcome',
    likelySeed: 57,
    edits: [
      [
        `${order}/ledger/order-ledger.js`,
        'const next = this.lastSale === undefined ? first : Math.max(first, this.lastSale + 1);',
        'const next = first;',
      ],
    ],
  },
  {
    name: 'sales written for members that cannot apply them',
    description: 'A new field is logged while an earlier release still reads the log.',
    rule: 'An order includes a new field only when every order replica supports it.',
    source: 'docs/internals/decisions.md#a-logs-version-rises-when-something-new-is-first-used',
    breaks: 'No Crash',
    likelySeed: 4,
    edits: [[`${order}/admission/field-gate.js`, 'if (blocker !== undefined)', 'if (false)']],
  },
  {
    name: 'new field sold before the catalog knows it',
    description: 'A new field is sent to a catalog of an earlier release.',
    rule: 'An order includes a new field only when every catalog supports it.',
    source: 'docs/internals/decisions.md#a-logs-version-rises-when-something-new-is-first-used',
    breaks: 'Same Log',
    likelySeed: 52,
    edits: [[`${order}/admission/field-gate.js`, "if (reply?.kind !== 'raised')", 'if (false)']],
  },
  {
    name: 'unresponsive member assumed to be upgraded',
    description: 'An unresponsive member is assumed to be upgraded.',
    rule: 'A member that has never responded is not assumed to support a new field.',
    source: 'docs/internals/decisions.md#a-logs-version-rises-when-something-new-is-first-used',
    breaks: 'No Crash',
    likelySeed: 38,
    where: 'upgrade',
    edits: [['domain/dist/upgrade/log-version.js', '[, known = 0]', '[, known = Infinity]']],
  },
  {
    name: 'session forgets optional fields',
    description: 'An order loses its note when the leader changes.',
    rule: 'The catalog keeps every field of a sale that the order log may lack.',
    breaks: 'Acknowledged Stays',
    likelySeed: 57,
    edits: [
      [
        `${catalog}/stock/sales-sessions.js`,
        'this.sales.push(sale);',
        'this.sales.push({ ...sale, note: undefined });',
      ],
    ],
  },
  {
    name: 'repeated sale at the current price',
    description: 'A retried batch is charged at the price at the time of the retry.',
    rule: 'The catalog keeps the cost of each sale that the order log may lack.',
    source: costSource,
    breaks: 'Cost At Sale',
    likelySeed: 50,
    where: 'prices',
    edits: [
      [
        `${catalog}/stock/stock-ledger.js`,
        'const known = this.sessions.resultOf(number);',
        'const known = this.sessions.resultOf(number); if (known?.costCents) known.costCents = this.products.get(order.name).priceCents * order.quantity;',
      ],
    ],
  },
  {
    name: 'price change not recorded',
    description: 'The order ledger keeps the first price of each product for all of its orders.',
    rule: 'The order ledger records a new price at the first order that pays it.',
    source: costSource,
    breaks: 'Cost At Sale',
    likelySeed: 1,
    where: 'prices',
    edits: [[`${order}/ledger/unit-prices.js`, 'runs.push([number, priceCents]);', ';']],
  },
  {
    name: 'limit compared during a price change',
    description: 'An order is compared with the old price, and sold at the new one.',
    rule: 'The catalog compares a limit only after every price change that it has proposed is applied.',
    source: limitSource,
    breaks: 'Within Limit',
    likelySeed: 3,
    where: 'limits',
    edits: [[`${catalog}/prices/price-gate.js`, 'this.settledTerm = undefined;', '']],
  },
  {
    name: 'price change overtakes a waiting sale',
    description: 'A price changes between the barrier and the sale that has waited for it.',
    rule: 'A price change waits until every earlier sale with a limit is proposed.',
    source: limitSource,
    breaks: 'Within Limit',
    likelySeed: 3,
    where: 'limits',
    edits: [[`${catalog}/prices/price-gate.js`, 'this.queue.then(step)', 'step()']],
  },
  {
    name: 'refusal recorded without its price',
    description: 'A shopper is told that a toy does not exist, although it is only too dear.',
    rule: 'The order log records the placeholder of an order that was refused for its price.',
    source: limitSource,
    breaks: 'Known Answers',
    likelySeed: 1,
    where: 'limits',
    edits: [[`${order}/batching/pending-orders.js`, 'refusedPriceCents === undefined ?', 'true ?']],
  },
  {
    name: 'order dated by log time',
    description: 'An order gets the log time of its entry.',
    rule: 'An order gets the time of the leader’s wall clock, because log time skips downtime.',
    source: costSource,
    breaks: 'Time Of Record',
    likelySeed: 22,
    edits: [
      [`${order}/ledger/order-ledger.js`, '{ time, version, recordedAt }', '{ time, version, recordedAt: time }'],
    ],
  },
  {
    name: 'times left out of snapshots',
    description: 'A replica forgets the times of its orders when it restores a snapshot.',
    rule: 'A snapshot contains the times of its orders.',
    source: costSource,
    breaks: 'Time Of Record',
    likelySeed: 1,
    edits: [[`${order}/ledger/placed-orders.js`, 'new OrderTimes(times)', 'new OrderTimes()']],
  },
  {
    name: 'delivery without key',
    description: 'A retried delivery adds its units again.',
    rule: 'A delivery is proposed with its idempotency key.',
    source: deliverySource,
    breaks: 'Adds Up',
    likelySeed: 4,
    where: 'deliveries',
    edits: [[`${catalog}/corrections/correct-toys.js`, '{ key, deadline, needs }', '{ deadline, needs }']],
  },
  {
    name: 'delivery invalidates nothing',
    description: 'A cache serves the stock from before a delivery.',
    rule: 'A delivery is acknowledged after the caches have dropped its toy.',
    source: deliverySource,
    breaks: 'Fresh Reads',
    likelySeed: 5,
    where: 'deliveries',
    edits: [[`${catalog}/corrections/correct-toys.js`, 'return [productKey(name)];', 'return [];']],
  },
  {
    name: 'refused batch rejected at once',
    description: 'A shopper is told that nothing was placed, although an earlier attempt has sold the order.',
    rule: 'After a refusal, only a new session shows which orders are unsold.',
    breaks: 'Nothing Placed',
    likelySeed: 3,
    where: 'refused batches',
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        'this.pending.refused(status);',
        'this.pending.refused(status); this.pending.requeueBatch(); this.onGivenUp(this.pending.removeRefused());',
      ],
    ],
  },
  {
    name: 'refused batch split within its session',
    description: 'An order receives the outcome of the sale that had its number in the refused batch.',
    rule: 'A refused batch is split only in a new session, because the catalog recognizes a repeat by its number alone.',
    breaks: 'Known Answers',
    likelySeed: 121,
    where: 'refused batches',
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        'this.pending.refused(status);',
        `const { pending } = this, [first] = pending.sent;
        pending.refused(status);
        if (pending.sent.length > 1) return pending.requeueBatch();
        if ([...pending.waiting.values()].some(({ refusal }) => refusal?.wasAlone === false)) {
          pending.requeueBatch();
          pending.waiting.delete(first.key);
          return void pending.waiting.set(first.key, first);
        }`,
      ],
    ],
  },
  {
    name: 'refused batch sent for ever',
    description: 'One order that the catalog does not accept stops all sales.',
    rule: 'The unsold orders of a refused batch are sent one at a time, and one that is refused alone fails.',
    breaks: 'Liveness',
    likelySeed: 1,
    where: 'refused batches',
    edits: [[`${order}/batching/sales-batcher.js`, 'this.pending.refused(status);', '']],
  },
  {
    name: 'order in flight reported as not placed',
    description: 'A leader abandons an order while the catalog is selling it.',
    rule: 'A shopper is told that nothing was placed only if it is certain that nothing was sold.',
    likelySeed: 386,
    edits: [
      [
        `${order}/batching/sales-batcher.js`,
        "if (order.stage !== 'waiting' || (order.requests > 0 && !this.hasGivenUp))",
        'if (order.requests > 0 && !this.hasGivenUp)',
      ],
    ],
  },
]);
