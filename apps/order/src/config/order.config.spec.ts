import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { defaultsOf, documentedDefaults } from '@toystore/service/testing';
import { readOrderConfig, schema } from './order.config.js';

describe('readOrderConfig', () => {
  it('derives a default port and data folder from NODE_ID', () => {
    const config = readOrderConfig({ NODE_ID: 'order-2' });

    expect(config).toMatchObject({
      port: 8092,
      dataDir: join('data/var/order-2'),
      clusterSecretPath: join('data/var/cluster-secret'),
      ordersCsvPath: join('data/var/order-2/orders.csv'),
      catalogUrl: 'http://127.0.0.1:8082',
      takeoverStableMs: 10_000,
    });
    expect(config.members.map((member) => member.priority)).toEqual([1, 2, 3]);
  });

  it('resolves the default data folder and cluster secret file against the given home folder', () => {
    expect(readOrderConfig({ NODE_ID: 'order-2' }, '/home')).toMatchObject({
      dataDir: join('/home/data/var/order-2'),
      clusterSecretPath: join('/home/data/var/cluster-secret'),
    });
  });

  it('lets environment variables override the defaults', () => {
    const config = readOrderConfig({
      NODE_ID: 'b',
      PORT: '9002',
      DATA_DIR: '/srv/b',
      CLUSTER_SECRET_FILE: '/srv/key',
      MEMBERS: 'a=http://10.0.0.1:80;5,b=http://10.0.0.2:80;6',
      TAKEOVER_STABLE_MS: '0',
    });

    expect(config).toMatchObject({
      port: 9002,
      ordersCsvPath: join('/srv/b/orders.csv'),
      clusterSecretPath: '/srv/key',
    });
    expect(config.takeoverStableMs).toBe(0);
  });

  it('lists all invalid environment variables in one error', () => {
    const read = () =>
      readOrderConfig({ PORT: '-1', MEMBERS: 'order-1', CATALOG_URL: 'nowhere', DEBIT_TIMEOUT_MS: '1' });

    expect(read).toThrow(/PORT=-1[^]*MEMBERS=order-1[^]*CATALOG_URL=nowhere[^]*DEBIT_TIMEOUT_MS=1/);
  });

  it.each([
    [undefined, false],
    ['0', false],
    ['1', true],
  ])('enables fault injection only on request: FAULT_INJECTION=%s gives %s', (value, faultInjection) => {
    expect(readOrderConfig(value === undefined ? {} : { FAULT_INJECTION: value })).toMatchObject({ faultInjection });
  });

  it('rejects a FAULT_INJECTION value that is not a boolean', () => {
    expect(() => readOrderConfig({ FAULT_INJECTION: 'maybe' })).toThrow(/FAULT_INJECTION=maybe/);
  });

  it('rejects a NODE_ID that is not in MEMBERS', () => {
    expect(() => readOrderConfig({ NODE_ID: 'order-9' })).toThrow(/NODE_ID=order-9.*order-1, order-2, order-3/);
  });

  it('has exactly the environment variables and defaults that the documentation lists', () => {
    expect(documentedDefaults('Order replica')).toEqual(defaultsOf(schema, readOrderConfig({})));
  });
});
