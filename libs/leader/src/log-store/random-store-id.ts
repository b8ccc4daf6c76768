import { randomInt } from 'node:crypto';

const idMax = 2 ** 48 - 1;

/**
 * Generates the id of a log store that replaces a lost one (`StoredState.storeId`). The id is random, because a member
 * that has lost its log has also lost any counter, and clocks can be set back. The probability of a collision among
 * 1000 ids is about one in half a billion.
 */
export function randomStoreId(): number {
  return randomInt(1, idMax);
}
