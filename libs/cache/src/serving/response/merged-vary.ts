/** Merges an existing `Vary` value with the cache's own, and lists each header name once. */
export function mergedVary(before: unknown, ours: string): string {
  const named = `${String(before)}, ${ours}`.split(',').map((name) => name.trim());
  if (named.includes('*')) return '*';
  const seen = new Map(named.filter((name) => name !== '').map((name) => [name.toLowerCase(), name]));
  return [...seen.values()].join(', ');
}

/** Returns the header names in a `Vary` value, in lower case. */
export function namesIn(list: string): readonly string[] {
  return list
    .split(',')
    .map((name) => name.trim().toLowerCase())
    .filter((name) => name !== '');
}
