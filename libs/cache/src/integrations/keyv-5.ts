import type { Keyv } from 'keyv';

import type { KeyvStore } from './keyv-store.js';

export function createKeyv5(Keyv5: typeof Keyv, store: KeyvStore): Keyv {
  const keyv = new Keyv5({
    store,
    useKeyPrefix: false,
    serialize: undefined,
    deserialize: undefined,
    throwOnErrors: true,
  });
  // Keyv creates an iterator only for stores whose dialect it knows, so the iterator is set up here.
  keyv.iterator = keyv.generateIterator(() => store.entries());
  return keyv;
}
