import { BackpressureError, DeadlineExceededError, type LeaderError } from '../../primitives/errors/leader-errors.js';

interface Wait<Result> {
  readonly position: number;
  readonly deadline: number;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: LeaderError) => void;
}

/** Callers that wait for a position, which is a log index or a quorum round. Ranges include both of their ends. */
export class Waits<Result> {
  /** Sorted by position. Callers mostly join at the end, and leave from the start. */
  protected waits: Wait<Result>[] = [];
  private earliestDeadline = Infinity;

  /** @param describe - Completes the sentence "The deadline passed while waiting for". */
  constructor(
    private readonly limit: { readonly name: BackpressureError['limit']; readonly max: number },
    private readonly describe: (position: number) => string,
  ) {}

  get nextDeadline(): number {
    return this.earliestDeadline;
  }

  until(position: number, deadline: number): Promise<Result> {
    const { name, max } = this.limit;
    if (this.waits.length >= max) return Promise.reject(new BackpressureError(name, max));
    this.earliestDeadline = Math.min(this.earliestDeadline, deadline);
    const at = this.waits.findLastIndex((wait) => wait.position <= position) + 1;
    return new Promise((resolve, reject) => this.waits.splice(at, 0, { position, deadline, resolve, reject }));
  }

  resolve(from: number, to: number, result: Result): void {
    for (const wait of this.take(from, to)) wait.resolve(result);
  }

  expire(now: number): void {
    if (now < this.earliestDeadline) return;
    const due = this.waits.filter((wait) => wait.deadline <= now);
    this.waits = this.waits.filter((wait) => wait.deadline > now);
    this.earliestDeadline = this.waits.reduce((earliest, wait) => Math.min(earliest, wait.deadline), Infinity);
    for (const wait of due) wait.reject(new DeadlineExceededError(this.describe(wait.position)));
  }

  abandon(error: LeaderError): void {
    for (const wait of this.waits.splice(0)) wait.reject(error);
    this.earliestDeadline = Infinity;
  }

  protected take(from: number, to: number): readonly Wait<Result>[] {
    let end = 0;
    while ((this.waits[end]?.position ?? Infinity) <= to) end++;
    const start = this.waits.slice(0, end).findLastIndex((wait) => wait.position < from) + 1;
    return this.waits.splice(start, end - start);
  }
}
