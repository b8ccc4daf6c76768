interface Partition {
  /** The last sale before the partition began. The frontend cannot acknowledge a later one. */
  readonly revision: number;
  /** For each process of the frontend, when the owner first sent it the invalidation of such a later sale. */
  readonly firstSentAt: Map<string, number>;
}

/**
 * Measures for how long the owner keeps invalidating a partitioned process. Sales wait for that process meanwhile, so
 * this must end with one lease, however often the process registers.
 */
export class PartitionWaits {
  private readonly partitions = new Map<string, Partition>();

  cut(frontend: string, revision: number): void {
    this.partitions.getOrInsert(frontend, { revision, firstSentAt: new Map() });
  }

  heal(): void {
    this.partitions.clear();
  }

  /** Records a DELETE. Returns the time since the first one that its process could not acknowledge, in ms. */
  sent(call: { readonly frontend: string; readonly session: string; readonly revision: number }, now: number): number {
    const partition = this.partitions.get(call.frontend);
    if (partition === undefined || call.revision <= partition.revision) return 0;
    const [instance = ''] = call.session.split('.');
    return now - partition.firstSentAt.getOrInsert(instance, now);
  }
}
