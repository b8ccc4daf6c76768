export const modulePromises = {
  'Fresh Reads': 'nobody is shown a value from before an acknowledged change',
  'Bounded Wait': 'a change waits for a cache no longer than a lease and its renewal guard',
  Bounds: 'entries, floors and waiting changes stay within their limits',
  Liveness: 'when everything has healed, the cache is used again',
};

export const cachePromises = {
  ...modulePromises,
  'One Wait a Cut': 'a cache that is cut off holds changes up for one lease, not again and again',
  'Newest Kept': 'a newer value never gives way to older news',
  'One Session': 'the owner keeps one session for each process',
};
