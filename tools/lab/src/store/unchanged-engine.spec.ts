import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { requireUnchangedEngine } from './unchanged-engine.js';

const server = 'etcd://127.0.0.1:2379';
let folder: string;
beforeEach(() => void (folder = temporaryFolder()));

function storeWith({ log, name }: { log: boolean; name: boolean }): void {
  mkdirSync(join(folder, 'order-1'));
  if (log) writeFileSync(join(folder, 'order-1', 'orders.00000001.wal'), '');
  if (name) writeFileSync(join(folder, 'store-name'), 'store-1');
}

describe("the storage engine of the toy store's replicated log", () => {
  it('can be chosen freely for a new store', () => {
    expect(() => requireUnchangedEngine(folder, {})).not.toThrow();
    expect(() => requireUnchangedEngine(folder, { ENGINE: server })).not.toThrow();
  });

  it('cannot change to the local disk if the store was created on a database server', () => {
    storeWith({ log: false, name: true });

    expect(() => requireUnchangedEngine(folder, { ENGINE: server })).not.toThrow();
    expect(() => requireUnchangedEngine(folder, { ENGINE: '' })).toThrow(
      /on a server.*Nothing was started.*--engine URL/,
    );
  });

  it('cannot change from the local disk to a database server, unless STORE_NAME selects a different store there', () => {
    storeWith({ log: true, name: false });

    expect(() => requireUnchangedEngine(folder, {})).not.toThrow();
    expect(() => requireUnchangedEngine(folder, { ENGINE: server })).toThrow(/Nothing was started.*export FILE/);
    expect(() => requireUnchangedEngine(folder, { ENGINE: server, STORE_NAME: 'shop' })).not.toThrow();
  });
});
