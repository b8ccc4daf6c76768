import { targetOf } from '../core/record-name.js';
import { RecordQueue } from './record-queue.js';

/**
 * A queue of record names in which the jobs take turns. The schedules of one handler share its turn, and keep the order
 * in which they were added.
 */
export class RoundRobinQueue {
  /** The queued records of each job, in the order of the jobs' turns. */
  private readonly jobs = new Map<string, RecordQueue>();

  get isEmpty(): boolean {
    return this.jobs.size === 0;
  }

  /** Adds a record. One that is already queued keeps its position and its time. */
  add(name: string, at: number): void {
    this.jobs.getOrInsertComputed(targetOf(name).job, () => new RecordQueue()).add(name, at);
  }

  /** Returns Infinity if the record is not queued. */
  addedAt(name: string): number {
    return this.jobs.get(targetOf(name).job)?.addedAt(name) ?? Infinity;
  }

  /** Returns the first record of the job whose turn it is, and ends that turn. The record stays queued. */
  next(): string | undefined {
    const [first] = this.jobs;
    if (first === undefined) return undefined;
    const [current, records] = first;
    this.jobs.delete(current);
    this.jobs.set(current, records);
    return records.first?.name;
  }

  delete(name: string): void {
    const { job } = targetOf(name);
    const records = this.jobs.get(job);
    records?.delete(name);
    if (records?.size === 0) this.jobs.delete(job);
  }
}
