import { orderRules } from '@toystore/simulate/orders/checks/order-rule';

/** The guarantees about stored orders and stock that are checked after a chaos run, once the store is idle. */
export const storedGuarantees = {
  'Acknowledged Stays': orderRules['Acknowledged Stays'],
  'Adds Up': orderRules['Adds Up'],
};

export const liveGuarantees = {
  ...storedGuarantees,
  'Fresh Reads': orderRules['Fresh Reads'],
  'Bounded Wait': 'a sale waits for a cache no longer than one lease plus a safety margin',
};
