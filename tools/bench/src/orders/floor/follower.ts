import { setting } from '../../harness/settings.js';
import { serveChannels } from './channel.js';
import type { Appended, Entry } from './messages.js';
import { SyncedLog } from './synced-log.js';

const log = new SyncedLog(setting('LOG_FILE'));

serveChannels<Entry, Appended>((leader) =>
  leader.onMessage((entry) => log.append(entry, () => leader.send({ index: entry.index }))),
);
