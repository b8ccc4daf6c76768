import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { within } from '../../primitives/clock.js';
import { ExpectedJobs } from '../core/expected-jobs.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { RequestPosition } from '../core/job-record.js';
import type { JobResponse } from '../core/job-request.js';
import { type StoredBatch, storedRequestProblem } from './request-batch.js';
import type { RequestSource } from './request-feed.js';

interface Forecast {
  /** The log index of the job records on which the forecast is based. */
  readonly index: number;
  readonly jobs: ExpectedJobs;
  /** The expected responses to each batch that the forecast includes, by its id. */
  readonly results: Map<string, readonly (JobResponse | undefined)[]>;
}

/**
 * Works out, without a leader, what the stored job requests will do. It reads them only when a call depends on them,
 * and reads each of them once.
 */
export class RequestForecast {
  /** The batches that have been read and that no leader has applied, oldest first. */
  private unapplied: StoredBatch[] = [];
  private forecast: Forecast | undefined;
  private queue: Promise<unknown> = Promise.resolve();

  /** @param readEnd - Queries the last index of the group's own log. */
  constructor(
    private readonly replica: GroupReplica,
    private readonly ledger: JobLedger,
    private readonly source: RequestSource,
    private readonly readEnd: () => Promise<number>,
  ) {}

  ledgerChanged(): void {
    if (this.forecast?.index !== this.replica.state.appliedIndex) this.forecast = undefined;
    const isOpen = ({ log, slot }: StoredBatch): boolean => slot > this.ledger.lastAppliedSlot(log);
    if (this.unapplied[0] === undefined || isOpen(this.unapplied[0])) return;
    this.unapplied = this.unapplied.filter(isOpen);
    this.forecast = undefined;
  }

  /** Returns the job records as they will be after every request that was stored before the call. */
  async refresh(deadline: number): Promise<ExpectedJobs> {
    const { clock } = this.replica.ports;
    const read = this.queue.then(() => this.read(deadline));
    this.queue = Promise.allSettled([read]);
    await within(clock, deadline, read, tooLate);
    return this.extend().jobs;
  }

  /** Returns the responses that a leader is expected to give to a batch that it has not applied yet. */
  async resultsOf({ id }: StoredBatch, deadline: number): Promise<readonly (JobResponse | undefined)[]> {
    if (!this.unapplied.some((batch) => batch.id === id)) await this.refresh(deadline);
    return this.extend().results.get(id) ?? [];
  }

  private async read(deadline: number): Promise<void> {
    const { replica, source } = this;
    if (replica.ports.clock.now() >= deadline) return tooLate();
    const { log, slot: end } = await responseOf<RequestPosition>((callback) => source.last(callback));
    const known = this.unapplied.at(-1);
    // The server may have lost the last batch that was read, and given its slot to another.
    const stored = known && (await responseOf<readonly StoredBatch[]>((callback) => source.read(known.slot, callback)));
    if (stored?.[0]?.id === known?.id) this.unapplied.push(...(stored?.slice(1) ?? []));
    else [this.unapplied, this.forecast] = [[], undefined];
    const next = (): number => Math.max(this.unapplied.at(-1)?.slot ?? 0, this.ledger.lastAppliedSlot(log)) + 1;
    while (next() <= end) {
      const batches = await responseOf<readonly StoredBatch[]>((callback) => source.read(next(), callback));
      if (batches.length === 0) break;
      this.unapplied.push(...batches);
    }
    // Catch up last, so that the job records include the requests that were applied and trimmed during these reads.
    await replica.applied(await this.readEnd(), deadline);
  }

  /** Adds the batches that have been read since the last call. It starts over if the job records have changed. */
  private extend(): Forecast {
    const { replica, ledger } = this;
    this.ledgerChanged();
    this.forecast ??= { index: replica.state.appliedIndex, jobs: new ExpectedJobs(ledger), results: new Map() };
    const { jobs, results } = this.forecast;
    const now = replica.ports.clock.epochMs();
    for (const { id, requests, storedAt } of this.unapplied.slice(results.size))
      results.set(
        id,
        requests.map((request) =>
          storedRequestProblem(request) === undefined ? jobs.add({ ...request, storedAt }, now) : undefined,
        ),
      );
    return this.forecast;
  }
}

function tooLate(): Promise<never> {
  return Promise.reject(new Error('the stored job requests were not read in time'));
}

function responseOf<Result>(query: (callback: (result: Result | undefined) => void) => void): Promise<Result> {
  return new Promise((resolve, reject) =>
    query((result) =>
      result === undefined ? reject(new Error('the stored job requests cannot be read')) : resolve(result),
    ),
  );
}
