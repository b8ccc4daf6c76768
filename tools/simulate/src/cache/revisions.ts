/** The writes to one product, oldest first. `revision` is a write counter that a service restart does not reset. */
type RevisionHistory = { readonly revision: number; readonly present: boolean }[];

/**
 * Numbers the writes to the stock (revisions), and tracks the oldest revision that each reader may see. Reads are
 * checked against this model, which is independent of the cache's own version numbers.
 */
export class Revisions {
  commits = 0;
  private readonly histories = new Map<string, RevisionHistory>();
  private readonly acknowledged = new Map<string, number>();
  private readonly invalidated = new Map<string, number>();

  commit(names: readonly string[], present: boolean): number {
    this.commits += 1;
    for (const name of names) this.historyOf(name).push({ revision: this.commits, present });
    return this.commits;
  }

  now(name: string): { readonly revision: number; readonly present: boolean } {
    return this.historyOf(name).at(-1) ?? { revision: 0, present: true };
  }

  /** Records that a write was acknowledged, so that every reader must see it. */
  acknowledge(names: readonly string[], revision: number): void {
    for (const name of names) raise(this.acknowledged, name, revision);
  }

  /** Records that a frontend has acknowledged the cache invalidation for a write. */
  invalidate(frontend: string, name: string, revision: number): void {
    raise(this.invalidated, `${frontend} ${name}`, revision);
  }

  /** The oldest revision that a read starting now may return. */
  owed(frontend: string, name: string): number {
    return Math.max(this.acknowledged.get(name) ?? 0, this.invalidated.get(`${frontend} ${name}`) ?? 0);
  }

  /** Whether the product did not exist at some point since write number `owed`, which makes a 404 correct. */
  wasAbsentSince(name: string, owed: number): boolean {
    const history = this.historyOf(name);
    const atLeast = history.filter(({ revision }) => revision <= owed).at(-1)?.revision ?? 0;
    return history.some(({ revision, present }) => revision >= atLeast && !present);
  }

  private historyOf(name: string): RevisionHistory {
    return this.histories.getOrInsert(name, []);
  }
}

function raise(marks: Map<string, number>, key: string, revision: number): void {
  marks.set(key, Math.max(revision, marks.get(key) ?? 0));
}
