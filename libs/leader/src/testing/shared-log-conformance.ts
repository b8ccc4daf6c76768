import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { genesis, type Mark, type SharedLog } from '../log-store/shared-log.js';
import { describeBehaviours, type TestRunner } from './describe-behaviours.js';

/** The open connections of two members to the same new log. */
export interface SharedLogsUnderTest {
  readonly first: SharedLog;
  readonly second: SharedLog;
  dispose(): Promise<void>;
}

const bytes = (text: string): Uint8Array => Buffer.from(text);

/**
 * Registers the conformance tests that every `SharedLog` must pass. A shared log is a log on a server, like those of
 * the PostgreSQL and etcd engines. Call this function in a spec file.
 *
 * @param name - The name of the implementation, which appears in the title of the suite.
 * @param create - Creates a new log and returns two open connections to it. It is called once for each test, and the
 * connections are disposed of afterwards.
 * @param runner - The `describe` and `it` functions to use. The default is the test runner's globals.
 */
export function describeSharedLog(
  name: string,
  create: () => Promise<SharedLogsUnderTest>,
  runner: TestRunner = globalThis as unknown as TestRunner,
): void {
  describeBehaviours(runner, `${name} as a shared log`, create, behaviours);
}

/** Appends `count` records to an empty log, at slots 1 to `count`, with the ids `s1`, `s2` and so on. */
async function fill(log: SharedLog, count: number): Promise<void> {
  for (let slot = 1; slot <= count; slot++) {
    const after = slot === 1 ? genesis.id : `s${slot - 1}`;
    assert.equal(await log.append(slot, after, `s${slot}`, bytes(`record ${slot}`)), 'appended');
  }
}

async function idsFrom(log: SharedLog, from: number, slotsMax = 100): Promise<readonly string[]> {
  return (await log.read(from, slotsMax)).map(({ slot, id }) => `${slot} ${id}`);
}

const markAt = (slot: number): Mark => ({ index: slot * 10, term: 3, slot, after: `s${slot - 1}` });

const behaviours: Readonly<Record<string, (logs: SharedLogsUnderTest) => Promise<void>>> = {
  'begins with the first slot, however often it is opened': async ({ first, second }) => {
    await second.open();

    assert.deepEqual(await idsFrom(first, 0), ['0 genesis']);
  },

  'returns appended records to every reader, byte for byte': async ({ first, second }) => {
    const record = Uint8Array.from({ length: 256 }, (_, value) => value);

    assert.equal(await first.append(1, genesis.id, 'all-bytes', record), 'appended');

    const [slot] = await second.read(1, 10);
    assert.deepEqual({ ...slot, record: [...(slot?.record ?? [])] }, { slot: 1, id: 'all-bytes', record: [...record] });
  },

  'accepts only one of two writes to the same slot': async ({ first, second }) => {
    const writes = Array.from({ length: 8 }, (_, writer) =>
      (writer % 2 === 0 ? first : second).append(1, genesis.id, `writer-${writer}`, bytes('x')),
    );

    const outcomes = await Promise.all(writes);

    assert.equal(outcomes.filter((outcome) => outcome === 'appended').length, 1);
    assert.deepEqual(await idsFrom(first, 1), [`1 writer-${outcomes.indexOf('appended')}`]);
  },

  'rejects a write whose predecessor is not the last slot': async ({ first, second }) => {
    await fill(first, 2);

    assert.equal(await second.append(3, 's1', 'wrong', bytes('x')), 'refused');
    assert.equal(await second.append(4, 's3', 'gap', bytes('x')), 'refused');
    assert.equal(await second.append(3, 's2', 'right', bytes('x')), 'appended');
  },

  'recognizes a retried write, even after later writes': async ({ first, second }) => {
    await fill(first, 3);

    assert.equal(await first.append(2, 's1', 's2', bytes('record 2')), 'appended');
    assert.equal(await second.append(2, 's1', 's2', bytes('record 2')), 'appended');
    assert.deepEqual(await idsFrom(first, 0), ['0 genesis', '1 s1', '2 s2', '3 s3']);
  },

  'stores each of several concurrent writes at the end, if it has appendAtEnd': async ({ first, second }) => {
    if (first.appendAtEnd === undefined) return;
    const ids = ['w0', 'w1', 'w2', 'w3', 'w4', 'w5'];

    const slots = await Promise.all(
      ids.map(async (id, at) => (at % 2 === 0 ? first : second).appendAtEnd?.(genesis, id, bytes(id))),
    );

    assert.deepEqual(await idsFrom(first, 1), ids.map((id, at) => `${slots[at]} ${id}`).sort());
  },

  'recognizes a retried write at the end, and refuses it once the slot it saw is gone': async ({ first, second }) => {
    if (first.appendAtEnd === undefined) return;
    const seen = { slot: 1, id: 's1' };
    const record = Uint8Array.from({ length: 256 }, (_, value) => value);
    await fill(second, 2);

    assert.equal(await first.appendAtEnd(seen, 'own', record), 3);
    assert.equal(await second.append(4, 'own', 's4', bytes('x')), 'appended');
    assert.equal(await first.appendAtEnd(seen, 'own', record), 3);
    assert.equal(await first.appendAtEnd({ slot: 1, id: 'other' }, 'late', record), 'refused');
    await second.trim(2);
    assert.equal(await first.appendAtEnd(seen, 'late', record), 'refused');

    assert.deepEqual(await idsFrom(second, 0), ['2 s2', '3 own', '4 s4']);
    assert.deepEqual([...((await second.read(3, 1))[0]?.record ?? [])], [...record]);
  },

  'returns the last slot, if it has last': async ({ first, second }) => {
    if (second.last === undefined) return;
    assert.equal((await second.last())?.id, genesis.id);

    await fill(first, 3);

    assert.deepEqual(await second.last(), (await second.read(3, 1))[0]);
  },

  'reads the requested number of slots from any position': async ({ first, second }) => {
    await fill(first, 12);

    assert.deepEqual(await idsFrom(second, 9, 2), ['9 s9', '10 s10']);
    assert.deepEqual(await idsFrom(second, 13), []);
  },

  'keeps the snapshot that covers more slots, and returns it intact': async ({ first, second }) => {
    assert.equal(await second.loadSnapshot(), undefined);
    const state = Buffer.alloc(3_000_001, 'state');

    await first.saveSnapshot(markAt(5), state);
    await second.saveSnapshot(markAt(3), bytes('older')).catch(() => undefined);
    await second.saveSnapshot(markAt(4), Buffer.alloc(600_000, 'older')).catch(() => undefined);

    const found = await second.loadSnapshot();
    assert.deepEqual(found?.mark, markAt(5));
    assert.ok(state.equals(found.state));
    assert.deepEqual(await second.newestSnapshot?.(), second.newestSnapshot && markAt(5));
  },

  'keeps one of two concurrently saved snapshots, without mixing them': async ({ first, second }) => {
    const states = [Buffer.alloc(2_000_000, 'a'), Buffer.alloc(2_100_000, 'b')] as const;

    const outcomes = await Promise.allSettled([
      first.saveSnapshot(markAt(5), states[0]),
      second.saveSnapshot({ ...markAt(5), index: 51 }, states[1]),
    ]);

    assert.ok(outcomes.some(({ status }) => status === 'fulfilled'));
    const found = await first.loadSnapshot();
    assert.ok(states[found?.mark.index === 51 ? 1 : 0].equals(found?.state ?? bytes('')));
  },

  'keeps the latest of several small, concurrently saved snapshots, and rejects no caller': async ({
    first,
    second,
  }) => {
    const slots = [5, 9, 7, 8, 6, 4];

    await Promise.all(
      slots.map((slot, at) => (at % 2 === 0 ? first : second).saveSnapshot(markAt(slot), bytes(`${slot}`))),
    );

    assert.deepEqual(await first.loadSnapshot(), { mark: markAt(9), state: Buffer.from('9') });
  },

  'accepts appends while a large snapshot is being saved': async ({ first, second }) => {
    const order: string[] = [];
    const saving = first.saveSnapshot(markAt(3), Buffer.alloc(30_000_000, 'state')).then(() => order.push('saved'));

    await fill(first, 3);
    order.push(...(await idsFrom(second, 3)));
    await saving;

    assert.deepEqual(order, ['3 s3', 'saved']);
  },

  'removes slots up to a snapshot, but never the last one': async ({ first, second }) => {
    await fill(first, 6);

    await first.trim(4);
    assert.deepEqual(await idsFrom(second, 0), ['4 s4', '5 s5', '6 s6']);
    await first.trim(50);
    assert.deepEqual(await idsFrom(second, 0), ['6 s6']);
    assert.equal(await second.append(7, 's6', 's7', bytes('x')), 'appended');
  },

  'never reports a write to a removed slot as definitely rejected': async ({ first, second }) => {
    await fill(first, 6);
    await first.trim(5);

    await assert.rejects(second.append(3, 's2', 's3', bytes('record 3')));
  },

  'does not start a new log when only a snapshot is left': async ({ first, second }) => {
    await fill(first, 3);
    await first.saveSnapshot(markAt(3), bytes('state'));
    await first.trim(3);

    await second.open();

    assert.deepEqual(await idsFrom(first, 0), ['3 s3']);
  },

  'accepts a record of a megabyte': async ({ first, second }) => {
    const record = Buffer.alloc(1024 * 1024, 7);

    assert.equal(await first.append(1, genesis.id, 'large', record), 'appended');

    assert.ok(record.equals((await second.read(1, 1))[0]?.record ?? bytes('')));
  },

  'notifies its followers of new slots': async ({ first, second }) => {
    const { promise: woken, resolve: wake } = Promise.withResolvers<void>();
    const unfollow = second.follow(wake);
    // The first notifications may be sent before the subscription is active, so keep appending until one arrives.
    for (let slot = 1, isWoken = false; !isWoken; slot++) {
      await first.append(slot, slot === 1 ? genesis.id : `s${slot - 1}`, `s${slot}`, bytes('x'));
      isWoken = await Promise.race([woken.then(() => true), sleep(50, false)]);
    }
    unfollow();
  },

  'rejects after it was closed': async ({ first }) => {
    await first.close();

    await assert.rejects(first.read(0, 1));
  },
};
