import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { ConfigError } from '@toystore/service';
import { readFrontendConfig } from './frontend.config.js';

describe('readFrontendConfig', () => {
  it('defaults to a store on the local machine', () => {
    expect(readFrontendConfig({})).toMatchObject({
      nodeId: 'frontend-1',
      port: 8080,
      internalHost: '127.0.0.1',
      internalPort: 8081,
      catalogUrl: 'http://127.0.0.1:8082',
      members: [{ id: 'order-1', url: 'http://127.0.0.1:8091', priority: 1 }, { priority: 2 }, { priority: 3 }],
      heartbeatIntervalMs: 3000,
      orderDeadlineMs: 10_000,
      cacheCapacity: 7,
    });
  });

  it('resolves the default data folder against the store’s home folder', () => {
    expect(readFrontendConfig({}, '/home').dataDir).toBe(join('/home/data/var/frontend-1'));
  });

  it('lists all invalid environment variables in one error', () => {
    const read = () =>
      readFrontendConfig({
        PORT: 'http',
        CATALOG_URL: 'nowhere',
        MEMBERS: 'order-1',
        CACHE_CAPACITY: '-1',
        ORDER_DEADLINE_MS: '-1',
      });

    expect(read).toThrow(ConfigError);
    expect(read).toThrow(
      /PORT=http[\s\S]*CATALOG_URL=nowhere[\s\S]*MEMBERS=order-1[\s\S]*ORDER_DEADLINE_MS=-1[\s\S]*CACHE_CAPACITY=-1/,
    );
  });

  it('rejects an INTERNAL_PORT that equals the public PORT', () => {
    expect(() => readFrontendConfig({ PORT: '9000', INTERNAL_PORT: '9000' })).toThrow(/INTERNAL_PORT=9000/);
  });
});
