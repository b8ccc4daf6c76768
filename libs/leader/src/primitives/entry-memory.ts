const slabBytes = 64 * 1024;
/**
 * The size of the largest entry that is stored in a shared buffer (a slab). Larger entries get their own buffer,
 * because they would leave too much unused space at the end of a slab that they do not fit into.
 */
const sharedBytesMax = slabBytes / 16;

let slab = Buffer.alloc(0);
let used = 0;

/**
 * Allocates memory for the data of a log entry, which the log retains until a snapshot replaces it.
 *
 * Consecutive entries share a slab and are released together. In Node's buffer pool, or in the buffer of the message
 * that delivered it, an entry of a few hundred bytes would keep up to 64 KiB of unrelated short-lived data from being
 * freed.
 */
export function entryMemory(bytes: number): Buffer {
  if (bytes > sharedBytesMax) return Buffer.allocUnsafeSlow(bytes);
  if (used + bytes > slab.length) {
    slab = Buffer.allocUnsafeSlow(slabBytes);
    used = 0;
  }
  return slab.subarray(used, (used += bytes));
}

export function retainedEntryData(data: Uint8Array): Buffer {
  const kept = entryMemory(data.length);
  kept.set(data);
  return kept;
}
