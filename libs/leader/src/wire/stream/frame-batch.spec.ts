import { createHmac, randomBytes } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { BatchReader, encodeBatch, type Frame, frameSize, StreamBrokenError } from './frame-batch.js';
import { FrameMac } from './frame-mac.js';

const key = randomBytes(32);
const frame = (id: number, bodyBytes = 3): Frame => ({
  kind: 'call',
  id,
  head: `head of ${id}`,
  body: randomBytes(bodyBytes),
});
const sizeOf = (frames: readonly Frame[]): number => frames.reduce((sum, each) => sum + frameSize(each), 0);

/** Creates the sending and the receiving side of one direction of a stream. */
function direction(bytesMax = 4 * 1024 * 1024) {
  const mac = new FrameMac(key);
  const reader = new BatchReader(new FrameMac(key), () => bytesMax);
  return {
    write: (...frames: Frame[]) => Buffer.from(encodeBatch(frames, sizeOf(frames), mac)),
    read: (bytes: Buffer) => [...reader.read(bytes)],
  };
}

describe('batches of frames on a stream between members', () => {
  it.each([1, 7, 64, 100_000])('are decoded unchanged when they arrive in chunks of %i bytes', (pieceBytes) => {
    const { write, read } = direction();
    const frames = [frame(1), frame(2, 0), frame(3, 90_000), frame(4)];
    const sent = Buffer.concat([write(frames[0]!, frames[1]!), write(frames[2]!), write(frames[3]!)]);

    const read_: Frame[] = [];
    for (let at = 0; at < sent.length; at += pieceBytes) read_.push(...read(sent.subarray(at, at + pieceBytes)));

    expect(read_.map(({ body, ...rest }) => ({ ...rest, body: Buffer.from(body).toString('hex') }))).toEqual(
      frames.map(({ body, ...rest }) => ({ ...rest, body: Buffer.from(body).toString('hex') })),
    );
  });

  it('are rejected if a single bit is flipped', () => {
    const sent = direction().write(frame(1));
    for (const at of [4, 20, sent.length - 1]) {
      const changed = Buffer.from(sent);
      changed[at]! ^= 1;

      expect(() => direction().read(changed)).toThrow(StreamBrokenError);
    }
  });

  it('are rejected if a batch is omitted, replayed or reordered', () => {
    const { write } = direction();
    const [first, second] = [write(frame(1)), write(frame(2))];

    expect(() => direction().read(second)).toThrow(/out of order/);
    expect(() => direction().read(Buffer.concat([first, first]))).toThrow(/out of order/);
  });

  it('are rejected if their declared length is too large, before the data has arrived', () => {
    const { read } = direction(1000);

    expect(() => read(Buffer.from([0x7f, 0xff, 0xff, 0xff]))).toThrow(/the limit is 1000\)/);
  });
});

describe('FrameMac', () => {
  it.each([0, 1, 5_000, 70_000])(
    'computes the HMAC-SHA256 of the sequence number and a payload of %i bytes',
    (bytes) => {
      const body = randomBytes(bytes);
      const sequence = Buffer.alloc(8);
      sequence.writeDoubleBE(1);
      const expected = createHmac('sha256', key).update(sequence).update(body).digest().subarray(0, 16);
      const mac = new FrameMac(key);
      mac.fits(Buffer.from('the first one'), Buffer.alloc(16));

      expect(mac.fits(body, expected)).toBe(true);
    },
  );
});
