import { PostgresConnection, type ConnectionSettings } from './postgres-connection.js';

/** The timeout of a background call that no caller is waiting for, in ms. */
export const longTimeoutMs = 60_000;

/**
 * Runs slow work on a dedicated connection, so that it does not delay commands, and closes the connection afterwards.
 */
export class TemporaryConnections {
  private readonly open = new Set<PostgresConnection>();

  constructor(private readonly options: Omit<ConnectionSettings, 'settings'>) {}

  async during<Result>(
    work: (connection: PostgresConnection) => Promise<Result>,
    callMs = this.options.callMs,
  ): Promise<Result> {
    const connection = new PostgresConnection({ ...this.options, callMs, settings: 'SET synchronous_commit = on' });
    this.open.add(connection);
    try {
      return await work(connection);
    } finally {
      this.open.delete(connection);
      await connection.close();
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.open].map((connection) => connection.close()));
  }
}
