import { describe, expect, it } from '@jest/globals';
import { commandsForStore } from './commands-for-store.js';
import { asTypedHere } from '../installation/store-commands.js';
import { defaultDataDir } from '../store/defaults.js';

describe('commandsForStore, which completes the CLI commands suggested in a message', () => {
  it.each([
    [
      'order-1 is dead. Start it: npm run lab -- start order-1',
      'order-1 is dead. Start it: npm run lab -- start --data-dir /tmp/store order-1',
    ],
    [
      'Look (npm run lab -- status) or stop it: npm run lab -- down.',
      'Look (npm run lab -- status --data-dir /tmp/store) or stop it: npm run lab -- down --data-dir /tmp/store.',
    ],
    [
      'New toys: npm run lab -- toys import my.csv',
      'New toys: npm run lab -- toys import --data-dir /tmp/store my.csv',
    ],
    ['Then: npm start -- --faults', 'Then: npm start -- --data-dir /tmp/store --port 9000 --faults'],
    ['Elsewhere: npm start -- --port 9500', 'Elsewhere: npm start -- --data-dir /tmp/store --port 9500'],
  ])("adds the store's --data-dir, and its --port where needed, to: %s", (text, complete) => {
    const store = { dataDir: '/tmp/store', port: 9000 };

    expect(commandsForStore(text, store)).toBe(asTypedHere(complete));
    expect(commandsForStore(asTypedHere(complete), store)).toBe(asTypedHere(complete));
  });

  it('leaves commands unchanged for a store in the default folder', () => {
    expect(commandsForStore('npm run lab -- down', { dataDir: defaultDataDir, port: 8080 })).toBe(
      asTypedHere('npm run lab -- down'),
    );
  });
});
