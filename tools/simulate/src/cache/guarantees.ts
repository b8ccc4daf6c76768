export const moduleGuarantees = {
  'Fresh Reads': 'no read returns a value from before an acknowledged write',
  'Bounded Wait': 'a write waits for a cache no longer than one lease plus a safety margin',
  Bounds: 'entries, floors and pending writes stay within their limits',
  Liveness: 'after the faults end, the cache is used again',
};

export const cacheGuarantees = {
  ...moduleGuarantees,
  'One Wait per Partition': 'a partitioned cache delays writes for one lease, not repeatedly',
  'Newest Kept': 'an older value or invalidation never displaces a newer value',
  'One Session': 'the owner keeps one session for each process',
};

/** Maps the violation names of the cache's test models to the guarantee names that the simulator reports. */
export const guaranteeOfViolation: Readonly<Record<string, keyof typeof cacheGuarantees>> = {
  'S1 acknowledged invalidation': 'Fresh Reads',
  'S2 acknowledged order': 'Fresh Reads',
  'S4 own order': 'Fresh Reads',
  'order wait': 'Bounded Wait',
  'waits of a cut': 'One Wait per Partition',
  'newest kept': 'Newest Kept',
  sessions: 'One Session',
  bounds: 'Bounds',
  liveness: 'Liveness',
};
