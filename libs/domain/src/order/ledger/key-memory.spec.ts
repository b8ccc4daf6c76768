import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { KeyMemory } from './key-memory.js';
import type { FinishedKey } from './settlement.js';
import type { Settlement } from './order-command.js';

const retentionMs = 1_000;

const version = fc.oneof(
  fc.constantFrom(undefined, '', '7', 'a;01', 'a;-1', ';', `a;${Number.MAX_SAFE_INTEGER}`),
  fc.tuple(fc.constantFrom('m1;0', '0190', 'b'), fc.nat()).map(([epoch, sequence]) => `${epoch};${sequence}`),
);

const settlement = fc.oneof(
  fc.constantFrom<Settlement>(
    { kind: 'refused', reason: 'insufficient_stock' },
    { kind: 'refused', reason: 'unknown_product' },
  ),
  fc
    .record({ number: fc.maxSafeNat().map((number) => Math.floor(number / 2)), version })
    .map(({ number, version }): Settlement => {
      return version === undefined ? { kind: 'placed', number } : { kind: 'placed', number, version };
    }),
);

const visible = fc.string({ unit: fc.integer({ min: 0x21, max: 0x7e }).map((code) => String.fromCharCode(code)) });
const key = fc.oneof(
  fc.uuid(),
  fc.uuid().map((uuid) => uuid.toUpperCase()),
  visible,
);
const fingerprint = fc.oneof(fc.stringMatching(/^[0-9a-f]{16}$/), visible);

describe('KeyMemory (stores the idempotency keys of finished orders)', () => {
  it('returns the stored keys, oldest first, until they expire', async () => {
    const finish = fc.record({ key, fingerprint, settlement, pauseMs: fc.nat(300) });
    await fc.assert(
      fc.property(fc.array(finish, { maxLength: 60 }), fc.nat(8), (finishes, countMax) => {
        const memory = new KeyMemory(retentionMs);
        let model: FinishedKey[] = [];
        let now = 1_700_000_000_000;
        for (const { pauseMs, ...finished } of finishes) {
          now += pauseMs;
          const expired = model.filter(({ finishedAt }) => finishedAt + retentionMs <= now).slice(0, countMax);
          model = model.slice(expired.length);

          expect(memory.expire(now, countMax)).toEqual(expired);
          if (!model.some((known) => known.key === finished.key)) {
            model.push({ ...finished, finishedAt: now });
            memory.remember({ ...finished, finishedAt: now });
          }
          expect([...memory.values()]).toEqual(model);
          expect(memory.size).toBe(model.length);
          for (const { key } of finishes) expect(memory.find(key)).toEqual(model.find((known) => known.key === key));
        }
      }),
    );
  });

  it('finds keys and expires them in order when they fill several memory blocks', () => {
    const memory = new KeyMemory(retentionMs);
    const count = 60_000;
    const settlementOf = (number: number): Settlement => ({ kind: 'placed', number, version: `e;${number}` });
    for (let number = 0; number < count; number++)
      memory.remember({ key: `key-${number}`, fingerprint: 'f', settlement: settlementOf(number), finishedAt: number });

    expect(memory.find('key-0')?.settlement).toEqual(settlementOf(0));
    expect(memory.find(`key-${count - 1}`)?.settlement).toEqual(settlementOf(count - 1));
    expect(memory.find(`key-${count}`)).toBeUndefined();
    const expired = memory.expire(retentionMs + count - 2, count);
    expect(expired.map(({ key }) => key)).toEqual(Array.from({ length: count - 1 }, (_unused, at) => `key-${at}`));
    expect(memory.find(`key-${count - 2}`)).toBeUndefined();
    expect(memory.size).toBe(1);
  });

  it('reports its memory use, which shrinks when keys expire', () => {
    const memory = new KeyMemory(retentionMs);
    const count = 60_000;
    expect(memory.bytes).toBe(0);
    for (let number = 0; number < count; number++)
      memory.remember({
        key: `key-${number}`,
        fingerprint: 'f',
        settlement: { kind: 'placed', number },
        finishedAt: 0,
      });
    const full = memory.bytes;
    const restored = new KeyMemory(retentionMs);
    const { blocks, ...rest } = memory.contents();
    restored.replaceBy({ ...rest, blocks: blocks.map(({ bytes }) => bytes) });

    expect(full).toBeGreaterThan(count * 'key-0'.length);
    expect(restored.bytes).toBeGreaterThan(count * 'key-0'.length);
    expect(restored.bytes).toBeLessThanOrEqual(full);
    memory.expire(retentionMs, count);
    expect(memory.bytes).toBe(0);
  });

  it('stores and finds a key of two million characters', () => {
    const memory = new KeyMemory(retentionMs);
    const long = 'k'.repeat(2_000_000);
    memory.remember({ key: long, fingerprint: 'f', settlement: { kind: 'placed', number: 1 }, finishedAt: 1 });
    memory.remember({ key: 'short', fingerprint: 'f', settlement: { kind: 'placed', number: 2 }, finishedAt: 1 });

    expect(memory.find(long)?.settlement).toEqual({ kind: 'placed', number: 1 });
    expect(memory.find('short')?.settlement).toEqual({ kind: 'placed', number: 2 });
  });
});
