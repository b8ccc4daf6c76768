export const cacheGuarantees = {
  'Fresh Reads': 'no read returns a value from before an acknowledged write',
  'Bounded Wait': 'a write waits for a cache no longer than one lease plus a safety margin',
  Bounds: 'entries, floors and pending writes stay within their limits',
  Liveness: 'after the faults end, the cache is used again',
  'One Wait per Partition': 'a partitioned cache delays writes for one lease, not repeatedly',
  'Newest Kept': 'an older value or invalidation never displaces a newer value',
  'One Session': 'the owner keeps one session for each process',
};
