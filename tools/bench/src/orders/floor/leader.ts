import { setting } from '../../harness/settings.js';
import { type Channel, connectChannel, serveChannels } from './channel.js';
import type { Appended, Entry, Order, Placed, Sell, Sold } from './messages.js';
import { SyncedLog } from './synced-log.js';

const batchMax = 256;
const quorum = 2;

const log = new SyncedLog(setting('LOG_FILE'));
const catalog = await connectChannel<Sold, Sell>(setting('CATALOG_URL'));
const followerUrls = setting('FOLLOWER_URLS').split(',');
const followers = await Promise.all(followerUrls.map((url) => connectChannel<Appended, Entry>(url)));
let frontend: Channel<Order, Placed> | undefined;

// An order passes through these four queues. The catalog deducts stock for one batch while the previous is replicated.
const waiting: Order[] = [];
let selling: readonly Order[] = [];
const sold: Order[] = [];
let replicating: readonly Order[] = [];

let lastIndex = 0;
let durableCopies = 0;
let nextNumber = 0;

function sell(): void {
  // Batch as the real order service does: call the catalog only when the waiting orders number at least half of those
  // that are sold but not yet replicated.
  const isBatchReady = waiting.length > 0 && waiting.length >= (sold.length + replicating.length) / 2;
  if (selling.length > 0 || !isBatchReady) return;
  selling = waiting.splice(0, batchMax);
  catalog.send({ kind: 'sell', orders: selling });
}

function replicate(): void {
  if (replicating.length > 0 || sold.length === 0) return;
  replicating = sold.splice(0, batchMax);
  durableCopies = 0;
  const entry: Entry = { index: ++lastIndex, orders: replicating };
  for (const follower of followers) follower.send(entry);
  log.append(entry, () => countDurableCopy(entry));
}

function countDurableCopy({ index }: Appended): void {
  if (index !== lastIndex || ++durableCopies !== quorum) return;
  for (const { key } of replicating) frontend?.send({ key, number: nextNumber++ });
  replicating = [];
  replicate();
  sell();
}

for (const follower of followers) follower.onMessage(countDurableCopy);
catalog.onMessage(() => {
  sold.push(...selling);
  selling = [];
  replicate();
  sell();
});
serveChannels<Order, Placed>((channel) => {
  frontend = channel;
  frontend.onMessage((order) => {
    waiting.push(order);
    // Defer the call, so that all orders from one socket read join the same batch.
    queueMicrotask(sell);
  });
});
