import { describe, expect, it } from '@jest/globals';

import { createPublisherInMemory } from '../testing/callers-in-memory.js';
import { describeLeaseRecord, InMemoryLeaseRecord } from '../testing/describe-lease-record.js';
import { ManualScheduler, settled } from '../testing/manual-scheduler.js';
import type { LeaseRecord } from './lease-record.js';

describeLeaseRecord(
  'InMemoryLeaseRecord',
  async () => {
    const record = new InMemoryLeaseRecord();
    return { record, restart: async () => record };
  },
  { describe, it },
);

describe('a service that grants leases to caches and persists the longest lease duration', () => {
  const noSubscribers = () => {
    throw new Error('there are no subscribers');
  };

  const start = async (
    record: LeaseRecord,
    leaseMs: number,
    epoch: number,
    unrecordedMs = epoch === 1 ? 0 : leaseMs,
  ) => {
    const time = new ManualScheduler();
    const { publisher, endpoint } = createPublisherInMemory({ leaseMs }, { scheduler: time, callerOf: noSubscribers });
    const opened = publisher.openRecorded(epoch, record, { unrecordedMs });
    const waitOfSale = async () => {
      let waited: number | undefined;
      void publisher
        .mutate('products/tux', () => ({ sequence: 1, result: 0 }))
        .then(({ waitedMs }) => (waited = waitedMs));
      for (let passed = 0; waited === undefined && passed <= 20_000; passed += 100) {
        await settled();
        if (waited === undefined) await time.advance(100);
      }
      return waited;
    };
    return { publisher, endpoint, opened, time, waitOfSale };
  };

  it.each([
    ['the first run', undefined, 0, { waitMs: 0, recordedMs: 2_000 }],
    ['the first run with a record', undefined, 2_000, { waitMs: 2_000, recordedMs: 2_000 }],
    ['a run with the same lease', 2_000, 0, { waitMs: 2_000, recordedMs: 2_000 }],
    ['a run with a shorter lease', 10_000, 0, { waitMs: 10_000, recordedMs: 10_000 }],
    ['a run with a longer lease', 500, 0, { waitMs: 500, recordedMs: 2_000 }],
  ])(
    'waits for earlier leases, and then persists its own duration, in %s',
    async (_, before, unrecordedMs, expected) => {
      const record = new InMemoryLeaseRecord();
      if (before !== undefined) await record.write(before);
      const { opened, waitOfSale } = await start(record, 2_000, 1, unrecordedMs);
      await opened;

      expect({ recordedMs: await record.read(), waitMs: await waitOfSale() }).toEqual(expected);
      expect(await record.read()).toBe(2_000);
    },
  );

  it('after a restart with shorter leases, completes no write until the old leases expire, and then persists the shorter duration', async () => {
    const record = new InMemoryLeaseRecord();
    const first = await start(record, 10_000, 1);
    await first.opened;
    expect(await first.waitOfSale()).toBe(0);

    const second = await start(record, 2_000, 2);
    await second.opened;
    expect(await second.waitOfSale()).toBe(10_000);

    const third = await start(record, 2_000, 3);
    await third.opened;
    expect(await third.waitOfSale()).toBe(2_000);
  });

  it('does not lower the persisted duration after losing leadership, because another process may have taken over', async () => {
    const record = new InMemoryLeaseRecord(10_000);
    const leadership = new AbortController();
    const { publisher, time } = await start(new InMemoryLeaseRecord(), 2_000, 1);
    await publisher.openRecorded(2, record, { signal: leadership.signal });

    leadership.abort();
    await time.advance(10_000);

    expect(record.read()).toBe(10_000);
  });

  it('keeps the longer persisted duration when its publisher is reopened with shorter leases, until the old leases expire', async () => {
    const record = new InMemoryLeaseRecord(10_000);
    const slow: LeaseRecord = {
      read: async () => {
        const read = record.read();
        await time.advance(10_000);
        return read;
      },
      write: (longestMs) => record.write(longestMs),
    };
    const { publisher, opened, time } = await start(record, 2_000, 2);
    await opened;

    await publisher.openRecorded(3, slow);

    expect(record.read()).toBe(10_000);
    await time.advance(10_000);
    expect(record.read()).toBe(2_000);
  });

  it('starts the wait for earlier leases to expire from the beginning if the service restarts during that wait', async () => {
    const record = new InMemoryLeaseRecord(10_000);
    const second = await start(record, 2_000, 2);
    await second.opened;
    await second.time.advance(9_900);
    second.publisher.onApplicationShutdown();
    await second.time.advance(1_000);

    const third = await start(record, 2_000, 3);
    await third.opened;

    expect(await third.waitOfSale()).toBe(10_000);
  });

  it('grants no lease before the lease duration is recorded', async () => {
    let written: () => void = () => undefined;
    const record: LeaseRecord = {
      read: () => 2_000,
      write: () => new Promise((resolve) => (written = resolve)),
    };
    const { endpoint, opened } = await start(record, 10_000, 2);
    const body = { id: 'f', session: `${'0'.repeat(32)}.1`, callbackUrl: 'http://127.0.0.1:1' };
    const register = () => endpoint({ method: 'POST', path: '/subscribers', body, timeoutMs: 100 }).status;
    await settled();
    expect(register()).toBe(503);

    written();
    await opened;

    expect(register()).toBe(201);
  });

  it('fails to open its cache publisher when the lease duration cannot be persisted', async () => {
    const record: LeaseRecord = { read: () => undefined, write: () => Promise.reject(new Error('disk full')) };

    const { publisher, opened } = await start(record, 2_000, 2);

    await expect(opened).rejects.toThrow('disk full');
    expect(publisher.epoch).toBeUndefined();
  });

  it('neither restarts nor shortens the wait for earlier leases to expire when publisher.open() is called again', async () => {
    const { publisher, opened, time, waitOfSale } = await start(new InMemoryLeaseRecord(10_000), 2_000, 2);
    await opened;
    await time.advance(1_000);

    publisher.open(3);

    expect(await waitOfSale()).toBe(9_000);
  });
});
