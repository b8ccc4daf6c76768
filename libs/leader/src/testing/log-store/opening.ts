import assert from 'node:assert/strict';
import { StoreInUseError } from '../../log-store/errors.js';
import { type LogStoreBehaviours, openStore, stateAfterCrash } from './log-store-under-test.js';
import { assertState, batch, run, snapshot, vote } from './stored-state.js';

/** Tests a log store's id, its exclusive use of the storage, and that it accepts writes only while it is open. */
export const opening: LogStoreBehaviours = {
  'keeps its store id across restarts and snapshots': async (storage) => {
    const store = storage.newStore();
    assert.equal((await store.open()).storeId, undefined);
    const given = await store.identify();
    assert.ok(Number.isSafeInteger(given) && given > 0);
    await storage.crash();
    const again = storage.newStore();
    assert.equal((await again.open()).storeId, given);
    await again.append(batch({ hardState: vote(3, 'a'), entries: run(1, 40, 2) }));
    await again.append(batch({ snapshot: snapshot(30, 2) }));
    await again.append(batch({ entries: run(41, 60, 3) }));

    const { storeId, entries } = await stateAfterCrash(storage);

    assert.deepEqual([storeId, entries.length], [given, 30]);
  },

  'cannot get another store id after the first append': async (storage) => {
    const store = await openStore(storage);
    await store.append(batch({ hardState: vote(1, 'a') }));

    await assert.rejects(store.identify(), { name: 'InvariantViolation' });
  },

  'waits for pending appends when it is closed': async (storage) => {
    const store = await openStore(storage);
    const appended = store.append(batch({ entries: run(1, 3, 1) }));

    await store.close();
    await appended;

    assertState(await storage.newStore().open(), { entries: run(1, 3, 1) });
  },

  'rejects a second store while the first one is open, but not after it was closed': async (storage) => {
    const first = await openStore(storage);
    await first.append(batch({ entries: run(1, 1, 1) }));

    await assert.rejects(storage.newStore().open(), (error) => {
      assert(error instanceof StoreInUseError);
      assert.equal(error.code, 'STORE_IN_USE');
      return true;
    });
    await first.append(batch({ entries: run(2, 2, 1) }));
    await first.close();

    assertState(await storage.newStore().open(), { entries: run(1, 2, 1) });
  },

  'rejects appends before it is opened and after it is closed': async (storage) => {
    const store = storage.newStore();
    await assert.rejects(store.append(batch({ entries: run(1, 1, 1) })), /not open/);
    await store.open();
    await store.close();
    await assert.rejects(store.append(batch({ entries: run(1, 1, 1) })), /not open/);
  },
};
