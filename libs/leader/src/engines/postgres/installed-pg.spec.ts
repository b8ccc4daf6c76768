import { describe, expect, it } from '@jest/globals';
import pg from 'pg';
import { checkInstalledPg } from './installed-pg.js';
import { parsePostgresTls } from './postgres-tls.js';

/** Like pg 8.13, whose client knows neither channel binding nor direct TLS. */
const olderPg = { DatabaseError: pg.DatabaseError, Client: class {} as unknown as typeof pg.Client };

describe('an older installed version of the pg driver', () => {
  it.each([{}, { channel_binding: 'prefer' }])(
    'is accepted with connection parameters that it supports: %j',
    (parameters) => {
      expect(() => checkInstalledPg(parsePostgresTls(parameters), olderPg)).not.toThrow();
    },
  );

  it.each([{ channel_binding: 'require' }, { sslnegotiation: 'direct' }])(
    'is rejected with connection parameters that it does not support: %j',
    (parameters) => {
      const tls = parsePostgresTls(parameters);

      expect(() => checkInstalledPg(tls, olderPg)).toThrow(/too old for .*npm install pg/);
      expect(() => checkInstalledPg(tls)).not.toThrow();
    },
  );
});
