import { Injectable } from '@nestjs/common';

/**
 * Holds the epoch that is part of every version that this catalog process issues. The epoch is the term in which the
 * process became ready. Terms are durable, so the epoch increases with every start and, in a group of catalogs, with
 * every leader change.
 */
@Injectable()
export class CatalogEpoch {
  private epoch: number | undefined;

  get isOpen(): boolean {
    return this.epoch !== undefined;
  }

  /**
   * The Raft term in which this process began to serve. It is undefined while the log is still being applied and while
   * another catalog is the leader. During that time, this process must not read or sell stock.
   */
  get current(): number | undefined {
    return this.epoch;
  }

  begin(epoch: number): void {
    this.epoch = epoch;
  }

  /** Makes this process stop serving stock, because another catalog replica may now become the leader. */
  end(): void {
    this.epoch = undefined;
  }
}
