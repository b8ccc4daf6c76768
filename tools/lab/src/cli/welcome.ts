import { join } from 'node:path';
import type { StoreTraits } from '../hints/store-traits.js';
import { suggestionsFor } from '../hints/suggestions.js';
import { isInImage } from '../installation/image.js';

/** What is printed when the store is ready: where each frontend listens and what to try next. */
export function welcome(
  store: StoreTraits & {
    readonly urls: readonly [string, ...string[]];
    /** The URLs of the lab page, with the token that its buttons need. The list is empty if the page is disabled. */
    readonly pageUrls: readonly string[];
  },
): string {
  const suggestions = suggestionsFor(store);
  const width = Math.max(...suggestions.map(({ command }) => command.length));
  return [
    `The toy store is open: ${store.urls.join(' ')}`,
    ...store.pageUrls.map((pageUrl) => `Watch it, and kill what you like: ${pageUrl}`),
    ...(isInImage() && store.pageUrls.length > 0
      ? ['The page has buttons only if this container uses the host’s network (docker run --network host).']
      : []),
    '',
    'To try, in another terminal:',
    ...suggestions.map(({ command, what }) => `  ${command.padEnd(width)}  ${what}`),
    '',
    `Logs: ${join(store.dataDir, '<name>', 'service.log')}. Ctrl-C stops everything.`,
  ].join('\n');
}
