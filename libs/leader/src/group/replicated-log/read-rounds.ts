import { BackpressureError, DeadlineExceededError, type LeaderError } from '../../primitives/errors/leader-errors.js';

/**
 * The result of confirming leadership after a read request. Once `index` is applied, the state includes every write
 * that was acknowledged before the request.
 */
export interface ReadPoint {
  readonly index: number;
  readonly term: number;
}

interface Reader {
  readonly deadline: number;
  readonly resolve: (point: ReadPoint) => void;
  readonly reject: (error: LeaderError) => void;
}

/**
 * Lets concurrent readers share one quorum round (Raft dissertation §6.4). A round serves all readers that arrived
 * before it started. A reader never joins a running round, because that round may have been confirmed before the
 * reader's request.
 */
export class ReadRounds {
  private nextRound: Reader[] = [];
  private readonly started = new Map<number, Reader[]>();
  private lastId = 0;
  private waiting = 0;
  private earliestDeadline = Infinity;

  /**
   * @param readersMax - The maximum number of waiting readers. Further ones get a `BackpressureError` for `readsMax`.
   */
  constructor(private readonly readersMax: number) {}

  get size(): number {
    return this.waiting;
  }

  get nextDeadline(): number {
    return this.earliestDeadline;
  }

  request(deadline: number): Promise<ReadPoint> {
    if (this.waiting >= this.readersMax) return Promise.reject(new BackpressureError('readsMax', this.readersMax));
    this.waiting++;
    this.earliestDeadline = Math.min(this.earliestDeadline, deadline);
    return new Promise((resolve, reject) => this.nextRound.push({ deadline, resolve, reject }));
  }

  /** Starts a quorum round for the readers that wait for one. Returns its id, or undefined if no reader waits. */
  start(): number | undefined {
    if (this.nextRound.length === 0) return undefined;
    const id = ++this.lastId;
    this.started.set(id, this.nextRound);
    this.nextRound = [];
    return id;
  }

  confirmed(id: number, point: ReadPoint): void {
    for (const reader of this.take(id)) reader.resolve(point);
  }

  refused(id: number, error: LeaderError): void {
    for (const reader of this.take(id)) reader.reject(error);
  }

  expire(now: number): void {
    if (now < this.earliestDeadline) return;
    this.earliestDeadline = Infinity;
    const keep = (readers: readonly Reader[]): Reader[] =>
      readers.filter((reader) => {
        const isDue = reader.deadline <= now;
        if (!isDue) {
          this.earliestDeadline = Math.min(this.earliestDeadline, reader.deadline);
          return true;
        }
        this.waiting--;
        reader.reject(new DeadlineExceededError('a quorum to confirm leadership'));
        return false;
      });
    this.nextRound = keep(this.nextRound);
    for (const [id, readers] of [...this.started]) {
      const left = keep(readers);
      if (left.length > 0) this.started.set(id, left);
      else this.started.delete(id);
    }
  }

  abandon(error: LeaderError): void {
    for (const id of [...this.started.keys()]) this.refused(id, error);
    for (const reader of this.nextRound.splice(0)) reader.reject(error);
    this.waiting = 0;
    this.earliestDeadline = Infinity;
  }

  private take(id: number): readonly Reader[] {
    const readers = this.started.get(id) ?? [];
    this.started.delete(id);
    this.waiting -= readers.length;
    return readers;
  }
}
