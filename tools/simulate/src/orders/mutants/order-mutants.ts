import { mutantsIn } from '../../mutants/mutant.js';
import { salesMutants } from './sales-mutants.js';
import { slownessMutants } from './slowness-mutants.js';

const order = 'domain/dist/order';
const catalog = 'domain/dist/catalog';
const frontend = 'domain/dist/frontend';
const publisher = 'cache/dist/publishing/cache-publisher.js';

const source = 'docs/internals/decisions.md#an-order-is-sold-first-recorded-once-and-only-rolls-forward';

/** Bugs that are injected into the order protocol one at a time. The simulation must catch each of them. */
export const orderMutants = mutantsIn('libs', { source, breaks: 'Liveness' }, [
  {
    name: 'no settled watermark',
    description: 'A long-delayed duplicate of a debit reduces the stock again.',
    rule: 'The catalog does not execute a debit again after it has discarded the debit’s record.',
    breaks: 'Sold Once',
    likelySeed: 1,
    where: 'intents',
    edits: [[`${catalog}/stock/legacy/debit-memory.js`, 'if (debit.intent <= this.watermark)', 'if (false)']],
  },
  {
    name: 'watermark passes open intents',
    description: 'The catalog is told to forget debits that are still open.',
    rule: 'The leader never reports an open intent as settled.',
    likelySeed: 1,
    where: 'intents',
    edits: [
      [
        `${order}/ledger/legacy/legacy-orders.js`,
        'return oldest === undefined ? this.ledger.lastIndex() : oldest.intent - 1;',
        'return this.ledger.lastIndex();',
      ],
    ],
  },
  {
    name: 'debit not idempotent',
    description: 'Each duplicate of a debit reduces the stock.',
    rule: 'The catalog responds to a repeated debit with the recorded result.',
    breaks: 'Sold Once',
    likelySeed: 17,
    where: 'intents',
    edits: [[`${catalog}/stock/legacy/debit-memory.js`, 'if (record === undefined)', 'if (true)']],
  },
  {
    name: 'no term check at the catalog',
    description: 'The catalog executes the debits of a deposed leader.',
    rule: 'The catalog rejects the debits of a deposed leader.',
    breaks: 'Terms Rise',
    likelySeed: 35,
    where: 'intents',
    edits: [
      [`${catalog}/debits/take-debits.js`, 'if (request.term < term)', 'if (false)'],
      [`${catalog}/stock/stock-ledger.js`, 'if (command.term < this.highestTerm)', 'if (false)'],
    ],
  },
  {
    name: 'last outcome wins',
    description: 'Each new outcome of an intent replaces the previous one.',
    rule: 'The first outcome of an intent is final, and later ones change nothing.',
    breaks: 'No Crash',
    likelySeed: 213,
    where: 'intents',
    edits: [
      [
        `${order}/ledger/legacy/legacy-orders.js`,
        'const intent = this.intents.close(outcome.intent);',
        'this.ended ??= new Map(); const intent = this.intents.close(outcome.intent) ?? this.ended.get(outcome.intent); if (intent !== undefined) this.ended.set(outcome.intent, intent);',
      ],
    ],
  },
  {
    name: 'intent not deduplicated by key',
    description: 'Two requests with the same idempotency key become two intents.',
    rule: 'A replica ignores a second intent with the same idempotency key.',
    breaks: 'One Intent a Key',
    likelySeed: 2,
    where: 'intents',
    edits: [
      [
        `${order}/ledger/legacy/legacy-orders.js`,
        'const known = this.ledger.lookup(command.key, command.fingerprint);',
        "const known = { kind: 'unknown' };",
      ],
      [
        `${order}/ledger/legacy/open-intents.js`,
        'invariant(!this.byKey.has(intent.key), `key of intent ${intent.intent} already has an open intent`);',
        '',
      ],
    ],
  },
  {
    name: 'order number at propose',
    description: 'A leader numbers orders before they are committed.',
    rule: 'An order receives its number when its outcome is applied.',
    breaks: 'Acknowledged Stays',
    likelySeed: 4,
    where: 'intents',
    edits: [
      [
        `${order}/batching/settle-intents.js`,
        'outcomes.push({ intent, result: outcome });',
        'outcomes.push({ intent, result: outcome, number: ledger.orderCount + outcomes.length });',
      ],
      [
        `${order}/ledger/legacy/legacy-orders.js`,
        'return [this.ledger.settle({ ...intent, outcome: outcome.result }, intent.intent, facts)];',
        'this.ledger.orders.proposed = outcome.number; return [this.ledger.settle({ ...intent, outcome: outcome.result }, intent.intent, facts)];',
      ],
      [
        `${order}/ledger/order-ledger.js`,
        'const number = this.orders.place(sale, recordedAt);',
        'this.orders.place(sale, recordedAt); const number = this.orders.proposed ?? this.orders.count - 1; this.orders.proposed = undefined;',
      ],
    ],
  },
  {
    name: 'open intents not resumed',
    description: 'A new leader leaves its predecessor’s orders open.',
    rule: 'A new leader completes the intents that are open in its applied state.',
    likelySeed: 16,
    where: 'intents',
    edits: [[`${order}/batching/leadership.js`, 'void settleIntents(term);', '']],
  },
  {
    name: 'outcome proposed once',
    description: 'An outcome whose proposal failed is dropped.',
    rule: 'A leader proposes an outcome until it is committed or the term ends.',
    likelySeed: 1,
    where: 'intents on a busy log',
    edits: [
      [
        `${order}/batching/leader-term.js`,
        'for (let failures = 1; !this.isOver; failures++) {\n            try',
        'for (let failures = 1; failures === 1; failures++) {\n            try',
      ],
      [
        `${order}/batching/settle-intents.js`,
        'await term.commit(command,',
        '(term.proposed = command.outcomes.at(-1).intent), await term.commit(command,',
      ],
      [
        `${order}/batching/settle-intents.js`,
        '.openIntents()',
        '.openIntents().filter(({ intent }) => intent > (term.proposed ?? 0))',
      ],
    ],
  },
  {
    name: 'failed batch not retried',
    description: 'A leader gives up after one failed call.',
    rule: 'A leader retries the debits of a failed call.',
    likelySeed: 12,
    where: 'intents',
    edits: [[`${order}/batching/settle-intents.js`, 'await term.pause();', 'return;']],
  },
  {
    name: 'DELETE not awaited',
    description: 'A sale is acknowledged while its DELETE requests are still in flight.',
    rule: 'A sale is acknowledged only when no cache can serve the stock from before it.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 62,
    edits: [[publisher, 'if (!awaited)\n            return 0;', 'return 0;']],
  },
  {
    name: 'restocking not invalidated',
    description: 'A restock does not invalidate the caches.',
    rule: 'A restock is complete only when no cache can serve the stock from before it.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 6,
    edits: [
      [
        `${catalog}/restock/restock.js`,
        'await this.publisher.mutate(names.map(productKey), async () => {',
        'await (async (_keys, fn) => fn())(names.map(productKey), async () => {',
      ],
    ],
  },
  {
    name: 'no grace after a restart',
    description: 'A restarted catalog sells while caches that it has forgotten still serve their entries.',
    rule: 'A restarted catalog waits until the leases from before the restart have expired.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 57,
    edits: [[publisher, 'const graceMs = options.graceMs ?? config.leaseMs;', 'const graceMs = 0;']],
  },
  {
    name: 'leases forgotten in a later term',
    description: 'A catalog erases the record of leases that another catalog granted.',
    rule: 'A re-elected catalog keeps the record of leases that another leader granted in between.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 1,
    where: 'elected again',
    edits: [[publisher, 'if (signal?.aborted !== true)', 'if (true)']],
  },
  {
    name: 'version ahead of the read',
    description: 'A read is labelled with the version of the next write.',
    rule: 'A value and its version are read in the same turn of the event loop.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 1,
    edits: [
      [
        `${catalog}/products/read-stock.js`,
        'const at = { epoch, sequence: ledger.sequence };',
        'const at = { epoch, sequence: ledger.sequence + 1 };',
      ],
    ],
  },
  {
    name: 'repetitions not invalidated',
    description: 'The catalog responds to a repeated debit before the caches are invalidated.',
    rule: 'The catalog responds to a repeated debit only after its invalidation is acknowledged.',
    source: 'docs/cache/services.md#invalidation-by-another-service',
    breaks: 'Fresh Reads',
    likelySeed: 137,
    where: 'intents',
    edits: [
      [
        `${catalog}/stock/legacy/debit-memory.js`,
        "return { kind: 'answer', answer: replyOf(record) };",
        "return { kind: 'answer', answer: { ...replyOf(record), repeated: true } };",
      ],
      [
        `${catalog}/debits/take-debits.js`,
        'result.answers.forEach(({ outcome }, offset) => {',
        'result.answers.forEach(({ outcome, repeated }, offset) => { if (repeated) return;',
      ],
    ],
  },
  {
    name: 'retry with a new key',
    description: 'The frontend generates a new idempotency key for each attempt.',
    rule: 'Every attempt to place an order carries the same idempotency key.',
    breaks: 'Placed If Sold',
    likelySeed: 11,
    edits: [
      [
        `${frontend}/orders/submit-order.js`,
        'async attempt(request, leader, attempt) {',
        'async attempt({ key, ...wanted }, leader, attempt) { const { number } = attempt; const request = { ...wanted, key: number === 1 ? key : `${key}/${number}` };',
      ],
    ],
  },
  {
    name: 'unknown outcome reported as not placed',
    description: 'An order that may have been placed is reported as not placed.',
    rule: 'The frontend never reports "nothing was placed" after an attempt with an unknown outcome.',
    breaks: 'Nothing Placed',
    likelySeed: 31,
    edits: [
      [
        `${frontend}/orders/attempt-failure.js`,
        "return definite === false ? 'indeterminate' : 'final';",
        "return definite === false ? 'unreachable' : 'final';",
      ],
    ],
  },
  {
    name: 'log time is a wall clock',
    description: 'A clock that jumps ahead makes idempotency keys expire.',
    rule: 'A jump of the wall clock never expires an idempotency key while its client may still retry.',
    source: 'docs/internals/decisions.md#log-time-is-measured-by-leaders-monotonic-clocks',
    breaks: 'Keys Remembered',
    likelySeed: 147,
    edits: [
      [
        'leader/dist/group/replicated-log/log-time.js',
        'return { ms, term, leadingMs: Math.max(',
        'return { ms: Math.max(before.ms, stamp.wallMs), term, leadingMs: Math.max(',
      ],
    ],
  },
  {
    name: 'keys remembered for half the time',
    description: 'Idempotency keys expire after half of the retention period.',
    rule: 'An idempotency key is kept for the whole retention period, measured in log time.',
    source: 'docs/store/README.md#limits',
    breaks: 'Keys Remembered',
    likelySeed: 6,
    edits: [
      [
        `${order}/ledger/key-memory.js`,
        'this.oldestFinishedAt + this.retentionMs <= now',
        'this.oldestFinishedAt + this.retentionMs / 2 <= now',
      ],
    ],
  },
  {
    name: 'answered before the outcome is committed',
    description: 'A shopper receives a response before the order is committed.',
    rule: 'An order is acknowledged only after it is durable on a majority.',
    breaks: 'Acknowledged Stays',
    likelySeed: 16,
    where: 'intents',
    edits: [
      [
        `${order}/admission/place-order.js`,
        'const settlement = await this.ports.waiters.wait({ ...order, deadline });',
        "const settlement = { kind: 'placed', number: this.ports.machine.ledger.orderCount };",
      ],
    ],
  },
]).concat(salesMutants, slownessMutants);
