import { setTimeout as sleep } from 'node:timers/promises';
import type { QueryResultRow } from 'pg';
import type { Committed, PostgresSession } from './postgres-session.js';
import type { PrimarySession } from './primary-session.js';
import type { Statement } from './statement-batch.js';

/** After a slow round trip, the next one waits for this fraction of its duration, so that follow-up calls can join. */
const gatherFraction = 1 / 25;
const gatherMsMin = 2;
const gatherMsMax = 20;

/** Runs before a call is sent. If it rejects, only that call fails. */
export type Precondition = (opened: PrimarySession) => Promise<void>;

interface Call<Result> {
  readonly check: Precondition | undefined;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

type Read = Call<{ readonly rows: QueryResultRow[] }> & { readonly statement: Statement };
type Write = Call<Committed<QueryResultRow>> & { readonly lock: string; readonly statements: readonly Statement[] };

interface Trip {
  readonly reads: Read[];
  readonly writes: Write[];
}

/**
 * Sends all calls that are waiting for a connection in one round trip. Behind a busy pooler each round trip waits for
 * the pool, so a lease renewal would otherwise wait once for every call that is ahead of it.
 */
export class SharedTrips {
  private next: Trip | undefined;

  constructor(private readonly use: (work: (opened: PrimarySession) => Promise<void>) => Promise<void>) {}

  query<Row extends QueryResultRow>(statement: Statement, check?: Precondition): Promise<{ readonly rows: Row[] }> {
    return new Promise((resolve, reject) => {
      this.nextTrip().reads.push({ statement, check, resolve: resolve as Read['resolve'], reject });
    });
  }

  /**
   * The statements must be safe to repeat, and may share their transaction with other writes.
   *
   * @param lock - Names what the statements lock. All processes write in the order of these names, to avoid deadlocks.
   */
  write<Row extends QueryResultRow>(
    lock: string,
    statements: readonly Statement[],
    check?: Precondition,
  ): Promise<Committed<Row>> {
    return new Promise((resolve, reject) => {
      this.nextTrip().writes.push({ lock, statements, check, resolve: resolve as Write['resolve'], reject });
    });
  }

  private nextTrip(): Trip {
    if (this.next !== undefined) return this.next;
    const trip: Trip = (this.next = { reads: [], writes: [] });
    this.use(async (opened) => {
      const gatherMs = Math.min(opened.session.timeouts.lastMs * gatherFraction, gatherMsMax);
      if (gatherMs >= gatherMsMin) await sleep(gatherMs);
      this.next = undefined;
      trip.writes.sort((left, right) => Number(left.lock > right.lock) - Number(left.lock < right.lock));
      await send(opened.session, {
        reads: await permitted(trip.reads, opened),
        writes: await permitted(trip.writes, opened),
      });
    }).catch((error: unknown) => {
      if (this.next === trip) this.next = undefined;
      for (const { reject } of [...trip.writes, ...trip.reads]) reject(error);
    });
    return trip;
  }
}

async function permitted<Each extends Read | Write>(calls: readonly Each[], opened: PrimarySession): Promise<Each[]> {
  const passed: Each[] = [];
  for (const call of calls) {
    try {
      await call.check?.(opened);
      passed.push(call);
    } catch (error) {
      fail(call, opened.session, error);
    }
  }
  return passed;
}

async function send(session: PostgresSession, { reads, writes }: Trip): Promise<void> {
  if (reads.length + writes.length > 1) {
    try {
      const { found, committed } = await session.exchange(
        reads.map(({ statement }) => statement),
        writes.map(({ statements }) => statements),
      );
      committed.forEach((result, offset) => writes[offset]?.resolve(result));
      return found.forEach((rows, offset) => reads[offset]?.resolve({ rows }));
    } catch (error) {
      // If the server only rejected a statement, the calls are repeated separately, so that only its own call fails.
      if (session.isClosed) throw error;
    }
  }
  for (const call of writes)
    await session.write(...call.statements).then(call.resolve, (error: unknown) => fail(call, session, error));
  for (const call of reads) {
    const { text, values = [] } = call.statement;
    await session.query(text, [...values]).then(call.resolve, (error: unknown) => fail(call, session, error));
  }
}

/** Fails one call, or throws to fail all remaining calls if the connection is lost. */
function fail(call: Read | Write, session: PostgresSession, error: unknown): void {
  if (session.isClosed) throw error;
  call.reject(error);
}
