import { AppendNotifications } from './append-notifications.js';
import type { ClientOptions } from './postgres-client.js';
import { PostgresConnection, PrimaryServer } from './postgres-connection.js';

/**
 * The connections that all logs of one engine share, of which there are at most three.
 *
 * - The writer appends, and waits for durable commits.
 * - The reader reads, and sends and receives notifications. Through a pooler, the writer also does the reader's work,
 *   because in session mode each connection occupies one of the pool's few server connections.
 * - The spare connection is open only during slow work, which would otherwise delay commands.
 */
export class SharedConnections {
  readonly primary = new PrimaryServer();
  readonly writer: PostgresConnection;
  readonly notifications: AppendNotifications;
  private readonly listener: PostgresConnection;
  private readonly spare: PostgresConnection;
  private spareUsers = 0;
  private logs = 0;
  isClosed = false;

  constructor(options: ClientOptions) {
    const { primary } = this;
    this.notifications = new AppendNotifications({
      isPooled: () => primary.isPooled,
      query: (text, values = []) => this.reader.trips.query({ text, values }),
    });
    this.writer = new PostgresConnection({ ...options, primary });
    this.listener = new PostgresConnection({
      ...options,
      primary,
      opened: (opened) => this.notifications.listen(opened),
      staysOpen: () => !primary.isPooled,
    });
    this.spare = new PostgresConnection({ ...options, primary, staysOpen: () => this.spareUsers > 0 });
  }

  get reader(): PostgresConnection {
    return this.primary.isPooled ? this.writer : this.listener;
  }

  /** Runs `work` with the spare connection, or with the reader if the server has no free connection. */
  async withSpare<Result>(work: (connection: PostgresConnection) => Promise<Result>): Promise<Result> {
    this.spareUsers++;
    try {
      const [opening] = await Promise.allSettled([this.spare.use(() => Promise.resolve())]);
      return await work(opening.status === 'fulfilled' ? this.spare : this.reader);
    } finally {
      if (--this.spareUsers === 0) this.spare.release();
    }
  }

  /** Counts a log that uses the connections. */
  retain(): void {
    this.logs++;
  }

  /** Closes the connections for good if no other log uses them. */
  release(): void {
    if (--this.logs > 0) return;
    this.isClosed = true;
    this.notifications.close();
    for (const connection of [this.writer, this.listener, this.spare]) connection.close();
  }
}
