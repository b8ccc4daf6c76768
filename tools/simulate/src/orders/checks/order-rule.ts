/** The guarantees that the order simulation checks. A shrunk failing run must still violate the same guarantee. */
export const orderRules = {
  'Same Log': 'every replica applies the same entry at the same index with the same result, even across restarts',
  'One Intent a Key': 'an idempotency key has one intent, however often its client retries',
  'Keys Remembered': 'an idempotency key is kept for at least 25 hours of log time after its order ended',
  'Same Outcome': 'an intent has one outcome, and every request for it returns that outcome',
  'Placed If Sold': 'an order is placed if and only if its stock was sold',
  'Sold Once': 'the stock is reduced once for each order, and never without an order',
  'Terms Rise': 'the catalog executes no debit of a deposed leader after a debit of its successor',
  'Fresh Reads':
    'a read that begins after an acknowledged sale never returns the earlier stock, or a quantity that never existed',
  'Nothing Placed': 'if a shopper is told that nothing was placed, nothing was sold',
  'Acknowledged Stays': 'an acknowledged order can be read back, with the product and quantity that were ordered',
  'Within Limit': 'an order is refused for its price if and only if its cost at the sale exceeds what it accepts',
  'Cost At Sale':
    'the cost of an order is price times quantity at the time of sale, in every response and on every replica',
  'Time Of Record':
    'the time of an order is the minute of the first entry with its sale, in every response and on every replica',
  'Known Answers': 'no response to a shopper contradicts what has happened so far',
  'Adds Up': 'when the store is idle, its stock, sales, orders, order numbers and digests agree',
  'No Crash': 'no process exits or throws unless an injected fault explains it',
  Liveness: 'after the faults end, every request receives a response and no order stays open',
  'Slow Not Dead': 'while the store is only slow, no request fails, no leader changes, and latency follows the delay',
  Determinism: 'the same plan produces the same trace',
} as const;

export type OrderRule = keyof typeof orderRules;
