import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { engineOfMember } from './existing-store.js';

const server = 'etcd://127.0.0.1:2379';
const orders = { 'orders.csv': 'number,name\n0,tux\n' };
const localLog = { ...orders, 'orders.00000001.wal': '', 'orders.identity': '{}' };
const labName = { '../store-name': 'store-1\n' };

let store: string;
beforeEach(() => void (store = mkdtempSync(join(tmpdir(), 'existing-store-'))));
afterEach(() => rmSync(store, { recursive: true }));

// Calls `engineOfMember` on a data folder with these files. No database is needed, because the engine connects only
// when a log is opened. The end-to-end tests cover a database that lacks the shop's data.
function engineIn(files: Record<string, string>, engine?: string, storeName?: string) {
  const dataDir = join(store, 'order-1');
  mkdirSync(dataDir);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dataDir, name), content);
  return engineOfMember(
    { engine, dataDir, storeName: storeName ?? 'toystore', isStoreNameSet: storeName !== undefined },
    { group: 'orders', csvPath: join(dataDir, 'orders.csv') },
  );
}

describe('engineOfMember (chooses where a replica stores its log)', () => {
  it.each<[string, Record<string, string>]>([
    ['is empty', {}],
    ['has a local log', localLog],
    ['has lost its local log', { ...orders, 'orders.identity': '{}' }],
    ['has only an orders.csv without rows', { 'orders.csv': 'number,name\r\n' }],
  ])('uses the local disk when ENGINE is unset and the data folder %s', async (_, files) => {
    expect(await engineIn(files)).toBeUndefined();
  });

  it.each<[string, Record<string, string>, string | undefined]>([
    ['is empty', {}, undefined],
    ['has orders but no local log', orders, undefined],
    ['has the name that STORE_NAME sets', { ...orders, ...labName }, 'store-1'],
  ])('uses the database server when ENGINE is set and the data folder %s', async (_, files, name) => {
    expect(await engineIn(files, server, name)).toMatchObject({ kind: 'sharedLog' });
  });

  it.each<[string, Record<string, string>, string | undefined, RegExp]>([
    ['a local log with ENGINE', localLog, server, /log is in that folder.*unchanged.*Unset ENGINE/],
    ['orders from a server without ENGINE', orders, undefined, /ENGINE is not set.*unchanged/],
    ['a retired store', { ...localLog, '../store-retired': '' }, undefined, /was retired.*move .*store-retired away/],
    ['a retired store on a server', { ...orders, '../store-retired': '' }, server, /was retired/],
    ['a store name without ENGINE', labName, undefined, /Set ENGINE and STORE_NAME=store-1/],
    ['a store name without STORE_NAME', { ...orders, ...labName }, server, /Set STORE_NAME=store-1/],
  ])(
    'throws if the environment variables do not match the existing data folder: %s',
    async (_, files, engine, message) => {
      await expect(engineIn(files, engine)).rejects.toThrow(message);
    },
  );
});
