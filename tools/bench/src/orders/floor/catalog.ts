import { setting } from '../../harness/settings.js';
import { type Channel, serveChannels } from './channel.js';
import type { Invalidate, Invalidated, Sell, Sold, Subscribe } from './messages.js';
import { SyncedLog } from './synced-log.js';

type Peer = Channel<Subscribe | Sell | Invalidated, Subscribe | Invalidate | Sold>;

const log = new SyncedLog(setting('LOG_FILE'));
let frontend: Peer | undefined;
let leader: Peer | undefined;

// The order leader sends one batch of orders at a time, so responses need no correlation id.
serveChannels((peer: Peer) =>
  peer.onMessage((message) => {
    switch (message.kind) {
      case 'subscribe':
        frontend = peer;
        return frontend.send(message);
      case 'sell': {
        leader = peer;
        const names = [...new Set(message.orders.map(({ name }) => name))];
        return log.append(message, () => frontend?.send({ kind: 'invalidate', names }));
      }
      case 'invalidated':
        return leader?.send({ kind: 'sold' });
      default:
        return message satisfies never;
    }
  }),
);
