import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { LedgerInvariantError } from './invariant.js';
import { KeyBlock, soughtKey } from './key-block.js';
import { OptionalContents } from './optional-contents.js';
import { OrderBlock } from './order-block.js';
import { OrderTimes } from './order-times.js';
import { packedBytesMax, PackedFields } from './packed-fields.js';
import type { FinishedKey, Settlement } from './settlement.js';

/**
 * Goal: every block of a snapshot returns what was written to it, a block that ends inside a record is rejected, and no
 * bytes make a reader loop forever. Blocks have no checksum, so other damage may go unnoticed here.
 *
 * Method: write random records, and read every prefix of the result. Then read blocks with overwritten bytes.
 */
const text = fc.oneof(fc.uuid(), fc.stringMatching(/^[0-9a-f]{16}$/), fc.string({ unit: 'grapheme', maxLength: 40 }));
const settlement = fc.oneof<fc.Arbitrary<Settlement>[]>(
  fc.record({ kind: fc.constant('refused'), reason: fc.constantFrom('insufficient_stock', 'unknown_product') }),
  fc.record(
    {
      kind: fc.constant('placed'),
      number: fc.nat(),
      version: fc.oneof(
        text,
        fc.nat().map((index) => `7;${index}`),
      ),
    },
    { requiredKeys: ['kind', 'number'] },
  ),
);

interface Format<Item> {
  readonly item: fc.Arbitrary<Item>;
  write(items: readonly Item[]): Buffer;
  /** Returns at least the first `count` items, or all that the block has. */
  read(bytes: Buffer, count: number): readonly unknown[];
}

const range = (length: number) => Array.from({ length }, (_, position) => position);

const keys: Format<FinishedKey> = {
  item: fc.record({ key: text, fingerprint: text, settlement, finishedAt: fc.nat() }),
  write(records) {
    const block = KeyBlock.empty(0);
    for (const record of records) block.append(record);
    return block.written();
  },
  read(bytes) {
    const block = KeyBlock.from(bytes);
    const records = [];
    for (let offset = KeyBlock.start; offset < block.endOffset;) {
      const { record, next } = block.read(offset);
      block.find(soughtKey(record.key));
      records.push(record);
      offset = next;
    }
    return records;
  },
};

const orders: Format<{ name: number; quantity: number }> = {
  item: fc.record({ name: fc.nat(3), quantity: fc.integer({ min: 1, max: 65_535 }) }),
  write(rows) {
    const block = OrderBlock.empty();
    for (const row of rows) block.append(row);
    return block.written().bytes;
  },
  read(bytes) {
    const block = OrderBlock.from(bytes);
    return range(block.count).map((position) => block.at(position));
  },
};

const notes: Format<{ note: string }> = {
  item: fc.record({ note: fc.oneof(text, fc.constant('\n1 {}\n')) }),
  write(items) {
    const contents = new OptionalContents();
    items.forEach((item, number) => contents.append(number, item));
    return Buffer.concat(contents.written().map(({ bytes }) => bytes));
  },
  read(bytes, count) {
    const contents = new OptionalContents([bytes]);
    return range(count).map((number) => contents.find(number));
  },
};

const times: Format<string> = {
  item: fc.nat(1e8).map((minute) => new Date(minute * 60_000).toISOString().replace('.000', '')),
  write(items) {
    const stored = new OrderTimes();
    items.forEach((time, number) => stored.append(number, Date.parse(time)));
    return Buffer.concat(stored.written().map(({ bytes }) => bytes));
  },
  read(bytes, count) {
    const stored = new OrderTimes([bytes]);
    return range(count).map((number) => stored.find(number));
  },
};

/** Jest's `toThrow` is too slow for thousands of calls. */
function errorOf(read: () => unknown): unknown {
  try {
    read();
    return undefined;
  } catch (error) {
    return error;
  }
}

describe.each<[string, Format<unknown>]>(Object.entries({ keys, orders, notes, times }))(
  'a block of %s',
  (_, format) => {
    const items = fc.array(format.item, { minLength: 1, maxLength: 4 });

    it('returns what was written', async () => {
      await fc.assert(
        fc.property(items, (written) => {
          expect(format.read(format.write(written), written.length)).toEqual(written);
        }),
      );
    });

    it('is rejected if it ends inside a record', async () => {
      await fc.assert(
        fc.property(items, (written) => {
          const bytes = format.write(written);
          const boundaries = range(written.length).map((count) => format.write(written.slice(0, count)).length);

          const accepted = range(bytes.length)
            .filter((length) => !boundaries.includes(length))
            .filter(
              (length) => !(errorOf(() => format.read(bytes.subarray(0, length), 0)) instanceof LedgerInvariantError),
            );

          expect(accepted).toEqual([]);
        }),
        // Shrinking would read every prefix of thousands of further blocks.
        { numRuns: 20, endOnFailure: true },
      );
    });

    it('is read or rejected, whichever bytes are overwritten', async () => {
      const byte = fc.oneof(fc.nat(0xff), fc.constantFrom(0, 0x0a, 0x20, 0x80, 0xff));
      await fc.assert(
        fc.property(items, fc.array(fc.tuple(fc.nat(), byte), { minLength: 1 }), (written, damage) => {
          const bytes = Buffer.from(format.write(written));
          for (const [position, value] of damage) bytes[position % bytes.length] = value;

          const error = errorOf(() => format.read(bytes, written.length));

          // A `SyntaxError` comes from the JSON of a note.
          expect([undefined, 'LedgerInvariantError', 'SyntaxError']).toContain((error as Error | undefined)?.name);
        }),
        { numRuns: 200 },
      );
    });
  },
);

describe('KeyBlock', () => {
  it.each<[string, (block: KeyBlock) => KeyBlock]>([
    ['growing', (block) => block],
    [
      'finished',
      (block) => {
        block.finish();
        return block;
      },
    ],
    ['restored', (block) => KeyBlock.from(Buffer.from(block.written()))],
  ])('tells keys of any length apart although their hashes are equal, in a %s block', async (_, prepare) => {
    const records = fc.uniqueArray(keys.item, { minLength: 1, maxLength: 4, selector: ({ key }) => key });
    await fc.assert(
      fc.property(records, fc.string({ maxLength: 255, size: 'max' }), (written, other) => {
        const growing = KeyBlock.empty(0);
        for (const record of written) growing.append(record);
        const block = prepare(growing);

        for (const record of written) {
          const { key } = record;
          const { hash } = soughtKey(key);
          const absent = [`"${key}"`, key.slice(1), other].filter((each) => !written.some(({ key }) => key === each));

          for (const each of absent) expect(block.find({ ...soughtKey(each), hash })).toBeUndefined();
          expect(block.read(block.find(soughtKey(key)) as number).record).toEqual(record);
        }
      }),
    );
  });

  it('rejects a block with more records than its hash table has slots', () => {
    const fields = new PackedFields(Buffer.alloc(2 ** 20));
    fields.offset = KeyBlock.start;
    for (const key of range(2 ** 16 + 1)) {
      for (const field of [`k${key}`, '']) fields.writeText(field);
      for (const field of [0, 0]) fields.writeNumber(field);
    }

    expect(() => KeyBlock.from(fields.bytes.subarray(0, fields.offset))).toThrow(LedgerInvariantError);
  });
});

describe('PackedFields', () => {
  it('reads a number and a text back, and rejects every shorter buffer', async () => {
    await fc.assert(
      fc.property(fc.maxSafeNat(), text, (number, written) => {
        const fields = new PackedFields(Buffer.alloc(8 + packedBytesMax(written)));
        fields.writeNumber(number);
        fields.writeText(written);
        const read = (length: number) => {
          const reader = new PackedFields(fields.bytes.subarray(0, length));
          return [reader.readNumber(), reader.readText()];
        };

        expect(read(fields.offset)).toEqual([number, written]);
        expect(range(fields.offset).filter((length) => errorOf(() => read(length)) === undefined)).toEqual([]);
      }),
      { numRuns: 30, endOnFailure: true },
    );
  });
});
