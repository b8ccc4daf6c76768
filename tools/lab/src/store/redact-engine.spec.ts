import { describe, expect, it } from '@jest/globals';
import { hasPassword, redactEngine } from './redact-engine.js';

describe('an etcd or PostgreSQL URL that is shown in a message', () => {
  it.each([
    ['postgres://ada:p/w:@x@db:5432/shop', 'postgres://ada@db:5432/shop'],
    ['etcd://ada:secret@db1:2379,db2:2379', 'etcd://ada@db1:2379,db2:2379'],
    ['postgres://db/shop?user=ada&password=secret&sslmode=require', 'postgres://db/shop?user=ada&sslmode=require'],
  ])('has its password removed: %s', (engine, shown) => {
    expect(hasPassword(engine)).toBe(true);
    expect(redactEngine(engine)).toBe(shown);
  });

  it.each(['postgres://ada@db:5432/shop', 'etcd://db1:2379,db2:2379', 'etcds://[::1]:2379'])(
    'is unchanged if it has no password: %s',
    (engine) => {
      expect(hasPassword(engine)).toBe(false);
      expect(redactEngine(engine)).toBe(engine);
    },
  );
});
