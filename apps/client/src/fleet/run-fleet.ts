import { setTimeout as sleep } from 'node:timers/promises';
import { CourseRecorder, type FailedRequest, type FleetReport, isRunOk, type RunReport } from '@toystore/report';
import { randomUUID } from 'node:crypto';
import { HistoryLog } from '../checks/history-log.js';
import type { RestockRule } from '../checks/history.js';
import { planSession } from '../plan/session-plan.js';
import { Prng } from '../random/prng.js';
import { FileOrderRecords } from '../records/file-order-records.js';
import { MemoryOrderRecords, type OrderRecords } from '../records/order-records.js';
import { LatencyRecorder } from '../report/latency.js';
import { summarizeRun } from '../report/summarize-run.js';
import { retryPolicyDefault, type RetryPolicy } from '../session/retry-policy.js';
import {
  type Interruption,
  runSession,
  type SessionClock,
  type SessionObserver,
  type SessionReport,
} from '../session/run-session.js';
import { FailureWatch } from '../store/failure-watch.js';
import { StoreConnector } from '../store/store-connector.js';
import { checkStore } from './check-store.js';
import { TimedInterruption } from './interruption.js';

type RequestKind = keyof RunReport['latency'];

export interface FleetOptions {
  /**
   * The store's public URL (`http://host:port`), or the URLs of several of its frontends, which are assigned to the
   * clients round-robin.
   */
  readonly url: string | readonly [string, ...string[]];
  /** The number of concurrent simulated shoppers. Each uses one connection. */
  readonly clients: number;
  /** The number of product queries per simulated shopper. */
  readonly requests: number;
  /** The time limit of each run, in seconds. The run ends even if queries remain. */
  readonly seconds?: number | undefined;
  /** The fractions of queries that are followed by an order, from 0 to 1. Each value gets its own run, in sequence. */
  readonly probs: readonly number[];
  /** The same seed and products give the same queries and orders. Idempotency keys are always newly generated. */
  readonly seed: number;
  /** The folder for each client's order file and journal. If omitted, no files are written. */
  readonly out?: string | undefined;
  /** The toys to query and order. Default: all toys of `GET /products`. */
  readonly toys?: readonly string[] | undefined;
  /** What the stock checks assume about restocks. Default: sold-out toys are refilled to an unknown level. */
  readonly restock?: RestockRule | undefined;
  /** Whether the store deduplicates orders by `Idempotency-Key`. Default: true only for this project's store. */
  readonly idempotencyKeys?: boolean | undefined;
  /** The pause after each visit (a product query and its optional order), in ms. Default 0. */
  readonly pauseMs?: number | undefined;
  readonly retry?: RetryPolicy;
  /** Called whenever a client has completed a product query and its optional order. */
  readonly onVisit?: () => void;
  /** Called with every latency that the report summarizes, so that a caller can combine several runs. */
  readonly onLatency?: (kind: 'query' | 'order' | 'lookup', latencyMs: number) => void;
  /** Called as soon as the first request has failed. The report lists all failures. */
  readonly onFirstFailure?: (failure: FailedRequest) => void;
  /** Called in every run for each line of the files in `out` that cannot be used. */
  readonly onWarning?: (message: string) => void;
  /**
   * Ends the run early. No further visit starts, the orders placed so far are verified for at most `wrapUpMs`, and the
   * report is marked as interrupted.
   */
  readonly signal?: AbortSignal;
  /** The maximum time from `signal` to the end of the run, in ms. Default 5000. */
  readonly wrapUpMs?: number;
}

const wrapUpMsDefault = 5_000;
/**
 * A simulated shopper stops verifying its orders after this many consecutive failed lookups. Each failure uses all
 * retries, so a store that stays down would otherwise delay the report for hours.
 */
const readBackFailuresMax = 2;

const systemClock: SessionClock = {
  now: () => performance.now(),
  // `sleep` rejects only when the signal is aborted, which just ends the wait early.
  sleep: (ms, signal) => sleep(ms, undefined, { signal }).catch(() => undefined),
};

/** Converts a `performance.now()` time to ms since the Unix epoch, so that it can be compared across processes. */
function sinceEpoch(clockMs: number): number {
  return performance.timeOrigin + clockMs;
}

/**
 * Runs the simulated shoppers against a real store, once for each order probability, and checks the requirements
 * against what they observed.
 *
 * Rejects with a `StoreUnreachableError` if the store does not respond at the start. Later failures are counted in the
 * report.
 */
export async function runFleet(options: FleetOptions): Promise<FleetReport> {
  const { clients, requests, probs, signal = new AbortController().signal, wrapUpMs = wrapUpMsDefault } = options;
  const interruption = new TimedInterruption(signal, wrapUpMs);
  const connector = new StoreConnector({
    toys: options.toys,
    idempotencyKeys: options.idempotencyKeys,
    retry: options.retry ?? retryPolicyDefault,
    clock: systemClock,
    stop: interruption.stop,
  });
  const history = new HistoryLog(systemClock.now());
  const failures = new FailureWatch(options.onFirstFailure);
  const shopped: RunReport[] = [];
  try {
    for (const [part, prob] of probs.entries()) {
      if (part > 0 && interruption.stop.aborted) break;
      shopped.push(await runOne(options, { part, prob, interruption, connector, history, failures }));
    }
    const { runs, requirements } = await checkStore(history, shopped, {
      connection: connector.connect(urlsOf(options)[0], 'checker'),
      restock: options.restock ?? { kind: connector.tradesStocks ? 'never' : 'sold-out' },
      interruption,
    });
    return {
      ok: runs.every(isRunOk) && requirements.every(({ status }) => status !== 'failed'),
      url: urlsOf(options).join(','),
      seed: options.seed,
      out: options.out ?? null,
      interrupted: interruption.stop.aborted,
      visitsPlanned: clients * requests * probs.length,
      runs,
      requirements,
      failedRequests: failures.list(),
      idempotencyKeys: connector.idempotencyKeys,
    };
  } finally {
    interruption.close();
  }
}

async function runOne(
  options: FleetOptions,
  run: Pick<ClientRun, 'part' | 'prob' | 'interruption' | 'connector' | 'history' | 'failures'>,
): Promise<RunReport> {
  const { prob } = run;
  const { clients, requests } = options;
  const latency = { query: new LatencyRecorder(), order: new LatencyRecorder(), lookup: new LatencyRecorder() };
  const cache = { hits: 0, misses: 0 };
  const startMs = systemClock.now();
  const course = new CourseRecorder(sinceEpoch(startMs));
  const closesAtMs = startMs + (options.seconds ?? Infinity) * 1_000;
  const ends = await Promise.allSettled(
    Array.from({ length: clients }, (_, client) =>
      runClient(options, { ...run, number: client + 1, latency, cache, course, closesAtMs }),
    ),
  );
  // Errors are thrown only after all simulated shoppers have finished, so that one that failed to start does not
  // prevent the others from verifying their orders.
  const sessions = ends.map((end) => {
    if (end.status === 'rejected') throw end.reason;
    return end.value;
  });
  const elapsedMs = systemClock.now() - startMs;
  return summarizeRun(
    {
      prob,
      clients,
      requests,
      latency: { query: latency.query.summary(), order: latency.order.summary(), lookup: latency.lookup.summary() },
      ...(cache.hits + cache.misses > 0 && { cache }),
      course: course.course(),
      elapsedMs,
    },
    sessions,
  );
}

interface ClientRun {
  readonly part: number;
  readonly prob: number;
  readonly interruption: Interruption;
  readonly connector: StoreConnector;
  readonly history: HistoryLog;
  readonly failures: FailureWatch;
  readonly number: number;
  readonly latency: Readonly<Record<RequestKind, LatencyRecorder>>;
  readonly cache: { hits: number; misses: number };
  readonly course: CourseRecorder;
  readonly closesAtMs: number;
}

async function runClient(
  options: FleetOptions,
  { part, prob, interruption, connector, history, failures, number, latency, cache, course, closesAtMs }: ClientRun,
): Promise<SessionReport> {
  const client = `client-${number}`;
  const urls = urlsOf(options);
  const url = urls[(number - 1) % urls.length] ?? urls[0];
  const records = await openRecords(options, client);
  const connection = connector.connect(url, client, failures);
  try {
    // In the first workload run (`part` 0), a refused connection means that the toy store is not running. In later
    // runs, it means that the store is restarting.
    const products = await connection.toys({ failFast: part === 0 });
    const visits = planSession(Prng.forPart(options.seed, part, number), {
      requests: products === undefined ? 0 : options.requests,
      prob,
      products: products ?? [],
    });
    const record = (kind: RequestKind, ms: number): void => {
      latency[kind].record(ms);
      options.onLatency?.(kind, ms);
    };
    const observer: SessionObserver = {
      queried: (ms: number) => {
        record('query', ms);
        const isHit = connection.wasCacheHit();
        if (isHit !== undefined) cache[isHit ? 'hits' : 'misses'] += 1;
        course.queried(sinceEpoch(systemClock.now()), ms);
      },
      ordered: (ms: number, outcome: string) => {
        record('order', ms);
        if (outcome === 'placed') course.placed(sinceEpoch(systemClock.now()), ms);
      },
      lookedUp: (ms, order) => {
        record('lookup', ms);
        history.served(order.number);
      },
      visited: () => options.onVisit?.(),
    };
    return await runSession(
      { store: connection.store(), records, clock: systemClock, observer, newKey: randomUUID, history },
      {
        client,
        visits,
        interruption,
        closesAtMs,
        idempotencyKeys: connector.idempotencyKeys,
        pauseMs: options.pauseMs ?? 0,
        ...(!connection.isOwnStore() && { readBackFailuresMax }),
        ...(options.retry && { retry: options.retry }),
      },
    );
  } finally {
    await Promise.all([records.close(), connection.close()]);
  }
}

function urlsOf({ url }: Pick<FleetOptions, 'url'>): readonly [string, ...string[]] {
  return typeof url === 'string' ? [url] : url;
}

async function openRecords(options: FleetOptions, client: string): Promise<OrderRecords> {
  const { out } = options;
  // The order files identify the toy store by its first frontend URL, whichever frontend this client uses.
  const [url] = urlsOf(options);
  return out === undefined
    ? new MemoryOrderRecords()
    : FileOrderRecords.open({ folder: out, client, store: new URL(url).origin, onWarning: options.onWarning });
}
