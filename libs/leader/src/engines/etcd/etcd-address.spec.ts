import { describe, expect, it } from '@jest/globals';
import { parseEtcdAddress } from './etcd-address.js';

describe('an etcd address', () => {
  it.each([
    ['etcd://db', ['http://db:2379']],
    ['etcd://db1:1,db2:2', ['http://db1:1', 'http://db2:2']],
    ['db1,db2', ['http://db1:2379', 'http://db2:2379']],
    ['etcds://db', ['https://db:2379']],
    ['https://etcd.example:443', ['https://etcd.example:443']],
    ['http://etcd.example:80/', ['http://etcd.example:80']],
    ['etcd://[::1]:23790,[fe80::2]', ['http://[::1]:23790', 'http://[fe80::2]:2379']],
    ['https://proxy.example:443/etcd/', ['https://proxy.example:443/etcd']],
    [
      ['http://db1:2379', 'http://db2:2379'],
      ['http://db1:2379', 'http://db2:2379'],
    ],
  ])('is expanded to one HTTP(S) URL per host, with 2379 as the default port: %j becomes %j', (urls, expected) => {
    expect(parseEtcdAddress(urls).endpoints.map(({ origin, path }) => `${origin}${path}`)).toEqual(expected);
  });

  it('has a display name that consists of its hosts', () => {
    expect(parseEtcdAddress('etcds://db1,[::1]:23790/etcd').name).toBe('db1:2379,[::1]:23790/etcd');
  });

  it.each([[[]], [['etcd://db', '']], ['etcd://db:port'], ['etcd://:secret@db'], ['etcd://a b']])(
    'is rejected, with an error that shows the expected form, if it is empty, malformed or contains credentials: %j',
    (urls) => {
      expect(() => parseEtcdAddress(urls)).toThrow(/must have the form etcd:\/\//);
    },
  );
});
