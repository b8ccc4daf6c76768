import { describe, expect, it } from '@jest/globals';
import { frameEndAt, frameHeaderBytes, scanFrames, sealFrame } from './frame.js';

const place = { offset: 64, salt: 7 };

function frameAt(offset: number, salt: number, records = 'records'): Buffer {
  const frame = Buffer.concat([Buffer.alloc(frameHeaderBytes), Buffer.from(records)]);
  sealFrame(frame, { offset, salt });
  return Buffer.concat([Buffer.alloc(place.offset), frame]);
}

describe('a checksummed frame in a log segment file', () => {
  it('is valid at its own offset in its own file', () => {
    const file = frameAt(place.offset, place.salt);

    expect(frameEndAt(file, place.offset, place.salt)).toBe(file.length);
  });

  it('is invalid if it was written for another segment, so leftover bytes of an old file are not read as log entries', () => {
    const file = frameAt(place.offset, 8);

    expect(frameEndAt(file, place.offset, place.salt)).toBeUndefined();
    expect(scanFrames(file, place.offset, place.salt)).toMatchObject({ frames: [], rest: { kind: 'torn' } });
  });

  it('is invalid if it was written for a different offset in the same segment', () => {
    expect(frameEndAt(frameAt(place.offset + 16, place.salt), place.offset, place.salt)).toBeUndefined();
  });

  it('with any single bit flipped is invalid', () => {
    const file = frameAt(place.offset, place.salt);

    for (let bit = place.offset * 8; bit < file.length * 8; bit++) {
      const flipped = Buffer.from(file);
      flipped.writeUInt8(flipped.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      expect({ bit, end: frameEndAt(flipped, place.offset, place.salt) }).toEqual({ bit, end: undefined });
    }
  });
});
