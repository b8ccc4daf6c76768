/** Finds a name that differs only in letter case, accents or separators. */
export class SimilarNames {
  private readonly index = new Map<string, Set<string>>();
  /** Names are indexed at the next lookup. Indexing is the slowest part of applying a long import. */
  private unindexed: string[] = [];

  add(name: string): void {
    this.unindexed.push(name);
  }

  delete(name: string): void {
    const plain = plainForm(name);
    const alike = this.names.get(plain);
    alike?.delete(name);
    if (alike?.size === 0) this.names.delete(plain);
  }

  /** Returns the earliest added name that equals `name` when letter case, accents and separators are ignored. */
  find(name: string): string | undefined {
    const [first] = this.names.get(plainForm(name)) ?? [];
    return first;
  }

  /**
   * Returns the names that differ from `name` only in case, accents or separators, then those one typo away, then those
   * that contain it. This scans all names, so it is not meant for the shoppers' request path.
   */
  search(name: string, countMax: number): readonly string[] {
    const wanted = plainForm(name);
    const forms = [...this.names.keys()];
    const matches = new Set([
      wanted,
      ...forms.filter((form) => isOneEditAway(form, wanted)),
      ...forms.filter((form) => wanted !== '' && form.includes(wanted)),
    ]);
    return [...matches].flatMap((form) => [...(this.names.get(form) ?? [])]).slice(0, countMax);
  }

  clear(): void {
    this.index.clear();
    this.unindexed = [];
  }

  private get names(): Map<string, Set<string>> {
    for (const name of this.unindexed.splice(0)) {
      const plain = plainForm(name);
      this.index.getOrInsert(plain, new Set()).add(name);
    }
    return this.index;
  }
}

function plainForm(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/[\p{M}\s\-_]+/gu, '')
    .toLowerCase();
}

/**
 * An edit inserts, deletes or replaces one character, or swaps two adjacent ones. This check takes linear time. Computing
 * the edit distance to each of 10,000 long names would block the catalog for most of a second.
 */
function isOneEditAway(one: string, other: string): boolean {
  let common = 0;
  while (common < one.length && one[common] === other[common]) common += 1;
  const [a, b] = [one.slice(common), other.slice(common)];
  const isSwap = a[0] === b[1] && a[1] === b[0] && a.slice(2) === b.slice(2);
  return isSwap || a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1);
}
