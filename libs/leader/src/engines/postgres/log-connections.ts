import type { QueryResultRow } from 'pg';
import type { PostgresAddress } from './postgres-address.js';
import type { PostgresConnection } from './postgres-connection.js';
import type { Committed } from './postgres-session.js';
import { type PrimarySession, rejection } from './primary-session.js';
import { type Queries, stateOf, unsafeSettings } from './server-settings.js';
import type { SharedConnections } from './shared-connections.js';
import type { Precondition } from './shared-trips.js';
import type { Statement, Value } from './statement-batch.js';

/** The timeout of a background call that no caller is waiting for, in ms. */
export const longTimeoutMs = 60_000;

type Access = <Result>(
  call: (connection: PostgresConnection, check: Precondition) => Promise<Result>,
) => Promise<Result>;

/** The calls of `PostgresSession`, each of which waits for its turn on a shared connection. */
export class LogConnection implements Queries {
  constructor(
    private readonly access: Access,
    private readonly timeoutMs?: number,
  ) {}

  use<Result>(work: (opened: PrimarySession) => Promise<Result>): Promise<Result> {
    return this.access((connection, check) =>
      connection.use((opened) => check(opened).then(() => work(opened)), this.timeoutMs),
    );
  }

  query<Row extends QueryResultRow>(text: string, values: Value[] = []): Promise<{ readonly rows: Row[] }> {
    if (this.timeoutMs !== undefined) return this.use(({ session }) => session.query<Row>(text, values));
    return this.access(({ trips }, check) => trips.query<Row>({ text, values }, check));
  }

  /** Returns a `write` that shares its round trip with other calls. See `SharedTrips.write`. */
  sharing(lock: string): Pick<LogConnection, 'write'> {
    return { write: (...statements) => this.access(({ trips }, check) => trips.write(lock, statements, check)) };
  }

  write<Row extends QueryResultRow>(...statements: readonly Statement[]): Promise<Committed<Row>> {
    return this.use(({ session }) => session.write<Row>(...statements));
  }

  transaction<Result>(work: (queries: Queries) => Promise<Result>): Promise<Result> {
    return this.use(({ session }) => session.transaction(work));
  }
}

/** One log's access to the engine's connections. It rejects calls to a server that is not safe enough for this log. */
export class LogConnections {
  readonly writer = this.on(() => this.shared.writer);
  readonly reader = this.on(() => this.shared.reader);
  isClosed = false;

  constructor(
    private readonly shared: SharedConnections,
    private readonly options: { readonly address: PostgresAddress; readonly onlyJobs: boolean },
  ) {
    shared.retain();
  }

  /** Runs slow work on another connection than the commands, if one can be opened. */
  inBackground<Result>(work: (connection: LogConnection) => Promise<Result>, timeoutMs?: number): Promise<Result> {
    return this.shared.withSpare((spare) => work(this.on(() => spare, timeoutMs)));
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.shared.release();
  }

  private on(connection: () => PostgresConnection, timeoutMs?: number): LogConnection {
    return new LogConnection(async (call) => {
      this.requireOpen();
      const result = await call(connection(), async (opened) => {
        this.requireOpen();
        if (!this.options.onlyJobs) await this.requireSafe(opened);
      });
      this.requireOpen();
      return result;
    }, timeoutMs);
  }

  private requireOpen(): void {
    if (this.isClosed) throw new Error('The log was closed.');
  }

  private async requireSafe(opened: PrimarySession): Promise<void> {
    if (unsafeSettings(opened.state).length === 0) return;
    // Check again, because the operator may have corrected the settings since the connection was opened.
    opened.state = await stateOf(opened.session);
    const problems = unsafeSettings(opened.state);
    if (problems.length > 0) throw rejection(this.options.address, ...problems);
  }
}
