import { sendCall } from '../network/calls.js';
import { ignoreCallFailure, type Shoppers } from './shoppers.js';
import type { Store } from './store.js';

const pauseMs = 100;
/** The deadline is short, so that many attempts have an unknown outcome. */
const deadlineMs = 200;

/**
 * Books deliveries and breakage until the faults end, and retries each with its key as `toys set --add` does. The price
 * of each delivery is unique, so that the checks can identify it without relying on its key.
 */
export async function bookDeliveries(store: Store, shoppers: Shoppers): Promise<void> {
  const { process: from } = shoppers;
  shoppers.busy += 1;
  for (let priceCents = 1; !store.hasHealed; priceCents++) {
    const name = from.random.pick(Object.keys(store.options.stock));
    const delivery = { action: 'add', name, units: from.random.pick([-4, -1, 2, 5]), priceCents } as const;
    for (let isDecided = false; !isDecided;) {
      await new Promise<void>((resolve) => from.after(pauseMs, resolve));
      const { catalog } = store;
      const call = { from, to: catalog.process, what: 'POST /toys/corrections', deadlineMs };
      const outcome = await sendCall(store.network, {
        ...call,
        serve: () => catalog.deliver(delivery, `delivery-${priceCents}`),
      }).catch(ignoreCallFailure);
      if (outcome?.kind === 'corrected') store.truth.deliveryAcknowledged(delivery);
      isDecided = ['corrected', 'out_of_range', 'unsupported'].includes(outcome?.kind ?? '');
    }
  }
  shoppers.busy -= 1;
}
