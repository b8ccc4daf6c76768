import { describe, expect, it } from '@jest/globals';
import { decodeCommand, encodeCommand } from './command-envelope.js';

describe('command envelope', () => {
  it('round-trips the timestamp, the idempotency key and the command', () => {
    const command = { text: 'Grüße, 世界 🧸', list: [1, null, { deep: true }] };
    const stamp = { wallMs: 1_900_000_000_123, term: 7, leadingMs: 3_600_000 };

    const decoded = decodeCommand(encodeCommand({ stamp, key: 'k'.repeat(255), commandJson: JSON.stringify(command) }));

    expect(decoded).toEqual({ stamp, key: 'k'.repeat(255), command, needs: 0 });
  });

  it('uses format 3 only for a command that declares a required version', () => {
    const envelope = { stamp: { wallMs: 1, term: 7, leadingMs: 3 }, key: 'k', commandJson: '[7]' };

    const [marked, plain] = [encodeCommand({ ...envelope, needs: 70_000 }), encodeCommand({ ...envelope, needs: 0 })];

    expect([marked[0], plain[0]]).toEqual([3, 2]);
    expect(decodeCommand(marked)).toEqual({ stamp: envelope.stamp, key: 'k', command: [7], needs: 70_000 });
  });

  it('decodes the format of earlier versions, whose timestamp had only a wall clock time', () => {
    const header = Buffer.alloc(10);
    header.writeDoubleBE(1_900_000_000_123, 2);
    header[0] = 1;
    header[1] = 1;

    const decoded = decodeCommand(Buffer.concat([header, Buffer.from('k[7]')]));

    expect(decoded).toEqual({ stamp: { wallMs: 1_900_000_000_123 }, key: 'k', command: [7], needs: 0 });
  });

  it.each([
    ['an unknown format version', Buffer.alloc(30, 4), /format 4/],
    ['a truncated header', Buffer.alloc(25, 2), /format 2 with 25 bytes/],
    ['empty input', Buffer.alloc(0), /format undefined with 0 bytes/],
  ])('fails to decode %s', (_, data, why) => {
    expect(() => decodeCommand(data)).toThrow(why);
  });
});
