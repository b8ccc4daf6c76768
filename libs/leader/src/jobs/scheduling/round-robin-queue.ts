import { targetOf } from '../core/record-name.js';

/**
 * A queue of record names in which the jobs take turns. The schedules of one handler share its turn, and keep the order
 * in which they were added.
 */
export class RoundRobinQueue {
  /** For each job, in the order of their turns: its queued records, and when each was added. */
  private readonly jobs = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.jobs.size === 0;
  }

  /** Adds a record. One that is already queued keeps its position and its time. */
  add(name: string, at: number): void {
    const { job } = targetOf(name);
    const records = this.jobs.get(job) ?? new Map<string, number>();
    this.jobs.set(job, records.set(name, records.get(name) ?? at));
  }

  /** Returns Infinity if the record is not queued. */
  addedAt(name: string): number {
    return this.jobs.get(targetOf(name).job)?.get(name) ?? Infinity;
  }

  /** Returns the first record of the job whose turn it is, and ends that turn. The record stays queued. */
  next(): string | undefined {
    const [first] = this.jobs;
    if (first === undefined) return undefined;
    const [current, records] = first;
    this.jobs.delete(current);
    this.jobs.set(current, records);
    return records.keys().next().value;
  }

  delete(name: string): void {
    const { job } = targetOf(name);
    const records = this.jobs.get(job);
    records?.delete(name);
    if (records?.size === 0) this.jobs.delete(job);
  }
}
