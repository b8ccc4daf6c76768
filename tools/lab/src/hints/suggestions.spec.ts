import { describe, expect, it } from '@jest/globals';
import { asTypedHere } from '../installation/store-commands.js';
import { suggestionsFor } from './suggestions.js';

const store = {
  urls: ['http://127.0.0.1:8080'],
  dataDir: '/tmp/store',
  hasFaults: true,
  isOnServer: false,
  hasStandbyCatalogs: false,
} as const;

describe('the suggested commands for a running store', () => {
  it.each([
    ['one catalog', {}, 'kill --data-dir /tmp/store catalog', 'sales stop, and the cache stops serving'],
    [
      'several catalogs',
      { hasStandbyCatalogs: true },
      'kill --data-dir /tmp/store catalog-leader',
      'another catalog takes over',
    ],
    ['embedded Raft', {}, 'cut --data-dir /tmp/store order-3 order-2', 'create a network partition'],
    [
      'a log on a server',
      { isOnServer: true },
      'cut --data-dir /tmp/store catalog frontend',
      'create a network partition',
    ],
  ])(
    'include a suitable fault injection command, with a description, for a store with %s',
    (_, traits, command, what) => {
      expect(suggestionsFor({ ...store, ...traits })).toContainEqual({
        command: asTypedHere(`npm run lab -- ${command}`),
        what,
      });
    },
  );

  it('include no partition or fault command if the store was started without --faults', () => {
    const commands = suggestionsFor({ ...store, hasFaults: false }).map(({ command }) => command);

    expect(commands.filter((command) => /cut|heal|fault/.test(command))).toEqual([]);
  });
});
