/** Computes CRC-32 (IEEE 802.3, reflected, as in zlib). It detects accidental corruption, but not tampering. */
export function crc32(bytes: Uint8Array): number {
  let crc = -1;
  // An iterator is over ten times slower, which for a snapshot of a few megabytes would outlast an election timeout.
  for (let at = 0; at < bytes.length; at += 1) crc = (table[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  return (crc ^ 0xffff_ffff) >>> 0;
}

const table: Int32Array = Int32Array.from({ length: 256 }, (_unused, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit += 1) remainder = remainder & 1 ? (remainder >>> 1) ^ 0xedb8_8320 : remainder >>> 1;
  return remainder;
});
