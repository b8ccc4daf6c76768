import { expect, it } from '@jest/globals';
import { UndiciTransport } from './undici-transport.js';

it('installs no global dispatcher when a transport is imported, created and closed', async () => {
  await new UndiciTransport({ baseUrl: 'http://127.0.0.1:1', receiver: 'store' }).close();

  // Jest may have copied the dispatcher of Node.js's own fetch, which belongs to another realm.
  expect(Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.1'))?.dispatch).not.toBeInstanceOf(Function);
});
