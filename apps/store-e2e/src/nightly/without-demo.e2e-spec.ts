import { describe, expect, it } from '@jest/globals';
import { startStoreUnderTest } from '../store-under-test.js';

const moduleOf = (code: string): string => `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
const hooks = moduleOf(`(await import('node:module')).registerHooks({ load(url, context, next) {
  if (url.includes('/libs/demo/')) throw new Error('The demonstration is not installed.');
  return next(url, context);
} });`);
// `--enable-source-maps` makes a service load individual modules instead of its bundle, so that the loader hook in
// `hooks` can block those of the demo library.
const NODE_OPTIONS = `--enable-source-maps --import ${hooks}`;

describe('services that cannot load the demo library', () => {
  it('sell a toy when the /lab dashboard and Raft message tracing are off', async () => {
    const sut = await startStoreUnderTest({ env: { NODE_OPTIONS, LAB_PAGE: 'off', MESSAGE_TRACE: 'off' } });
    const { store } = sut;
    try {
      await sut.shop.placeOrder({ name: 'tux', quantity: 1, key: 'without-the-demonstration', deadlineMs: 30_000 });

      expect(await store.verify()).toMatchObject({ ok: true, orders: 1 });
      expect((await fetch(`${store.url}/lab`)).status).toBe(404);
      expect(await store.messageTraces(0)).toEqual([]);
    } finally {
      await sut.stop();
    }
  }, 300_000);
});
