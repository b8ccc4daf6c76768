import { equal } from 'node:assert/strict';

import type { LeaseRecord } from '../publishing/lease-record.js';

/**
 * A {@link LeaseRecord} in memory, for tests. Pass the same instance to successive `CachePublisher`s to simulate
 * restarts of the service that owns the data. The value is lost when the process exits.
 */
export class InMemoryLeaseRecord implements LeaseRecord {
  constructor(private longestMs?: number) {}

  read(): number | undefined {
    return this.longestMs;
  }

  async write(longestLeaseMs: number): Promise<void> {
    this.longestMs = longestLeaseMs;
  }
}

/** The two functions of a test runner that the conformance suite needs. */
export interface RecordSuiteRunner {
  describe(title: string, body: () => void): void;
  it(title: string, body: () => Promise<void>): void;
}

/**
 * Defines a conformance test suite for an implementation of {@link LeaseRecord}. Pass your test runner's `describe` and
 * `it` as the third argument.
 *
 * @example
 * ```ts
 * describeLeaseRecord(
 *   'InMemoryLeaseRecord',
 *   async () => {
 *     const record = new InMemoryLeaseRecord();
 *     return { record, restart: async () => record };
 *   },
 *   { describe, it },
 * );
 * ```
 *
 * @param name - The name of the implementation, which appears in the title of the suite.
 * @param start - Creates an empty record for each test. The `restart` function in its result simulates a restart of the
 * owner, and returns the record that the next run would read.
 */
export function describeLeaseRecord(
  name: string,
  start: () => Promise<{ readonly record: LeaseRecord; restart(): Promise<LeaseRecord> }>,
  { describe, it }: RecordSuiteRunner,
): void {
  describe(`${name} as an implementation of LeaseRecord`, () => {
    it('returns undefined before the first write', async () => {
      const { record } = await start();

      equal(await record.read(), undefined);
    });

    it('returns the last lease duration written, even if it is shorter than an earlier one, also after a restart', async () => {
      const { record, restart } = await start();
      await record.write(2_000);
      await record.write(10_000);
      equal(await record.read(), 10_000);
      await record.write(500);

      equal(await (await restart()).read(), 500);
    });
  });
}
