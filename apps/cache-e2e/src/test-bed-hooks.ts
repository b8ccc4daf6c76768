import { afterAll, afterEach, beforeAll, beforeEach } from '@jest/globals';
import * as cache from '@quorumkit/cache';
import * as postgres from '@quorumkit/cache/postgres';
import { startPostgres, type TestServer } from '@toystore/harness';
import { TestBed } from './test-bed.js';

/** Starts one PostgreSQL server for the enclosing suite, and passes a new `TestBed` to `opened` before each test. */
export function withTestBed(opened: (bed: TestBed) => void): void {
  let server: TestServer;
  let bed: TestBed;
  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  beforeEach(async () => {
    bed = await TestBed.open({ ...cache, ...postgres }, server);
    opened(bed);
  });
  afterEach(() => bed.close());
  afterAll(() => server?.dispose());
}
