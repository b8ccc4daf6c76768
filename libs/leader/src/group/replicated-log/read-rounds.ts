import type { LeaderError } from '../../primitives/errors/leader-errors.js';
import { Waits } from './waits.js';

/**
 * The result of confirming leadership after a read request. Once `index` is applied, the state includes every write
 * that was acknowledged before the request.
 */
export interface ReadPoint {
  readonly index: number;
  readonly term: number;
}

/**
 * Lets concurrent readers share one quorum round (Raft dissertation §6.4). A round serves all readers that arrived
 * before it started. A reader never joins a running round, because that round may have been confirmed before the
 * reader's request.
 */
export class ReadRounds extends Waits<ReadPoint> {
  private nextId = 1;

  constructor(readsMax: number) {
    super({ name: 'readsMax', max: readsMax }, () => 'a quorum to confirm leadership');
  }

  request(deadline: number): Promise<ReadPoint> {
    return this.until(this.nextId, deadline);
  }

  /** Starts a quorum round for the readers that wait for one. Returns its id, or undefined if no reader waits. */
  start(): number | undefined {
    return this.waits.at(-1)?.position === this.nextId ? this.nextId++ : undefined;
  }

  confirmed(id: number, point: ReadPoint): void {
    this.resolve(id, id, point);
  }

  refused(id: number, error: LeaderError): void {
    for (const reader of this.take(id, id)) reader.reject(error);
  }
}
