import { shellWord } from './shell-word.js';
import { commandsForStore } from './commands-for-store.js';
import type { StoreTraits } from './store-traits.js';

/** In Windows PowerShell, `curl` is an alias of another command. */
const curl = process.platform === 'win32' ? 'curl.exe' : 'curl';

/** A shell command that the lab suggests to the user, and a description of what it demonstrates. */
export interface Suggestion {
  readonly command: string;
  readonly what: string;
}

/** Lists commands to try on a running store. Each can be pasted into a terminal unchanged. */
export function suggestionsFor(
  store: StoreTraits & { readonly urls: readonly [string, ...string[]] },
): readonly Suggestion[] {
  const { urls, dataDir, hasFaults, isOnServer, hasStandbyCatalogs } = store;
  const where = urls.join(',') === 'http://127.0.0.1:8080' ? '' : ` --url ${shellWord(urls.join(','))}`;
  const faults: readonly (readonly [string, string])[] = [
    [`npm run lab -- cut ${isOnServer ? 'catalog frontend' : 'order-3 order-2'}`, 'create a network partition'],
    ['npm run lab -- heal', 'heal the partition'],
    ['npm run lab -- fault leader kill --at before-reply', 'kill the leader before it confirms an order'],
  ];
  const all: readonly (readonly [string, string])[] = [
    [`${curl} ${shellWord(`${urls[0]}/products`)}`, 'list the products'],
    [`npm run client -- --clients 5 --requests 20 --prob 0.2${where}`, 'run five shoppers that check their orders'],
    ['npm run lab -- status', 'show the state of each process'],
    ['npm run lab -- kill leader', 'another replica takes over the orders'],
    hasStandbyCatalogs
      ? ['npm run lab -- kill catalog-leader', 'another catalog takes over']
      : ['npm run lab -- kill catalog', 'sales stop, and the cache stops serving'],
    ['npm run lab -- start', 'restart dead processes, which then catch up'],
    ...(hasFaults ? faults : []),
    ['npm run lab -- verify', 'check every invariant'],
  ];
  return all.map(([command, what]) => ({ command: commandsForStore(command, { dataDir }), what }));
}
