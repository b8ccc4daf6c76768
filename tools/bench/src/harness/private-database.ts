import pg from 'pg';
import { startPostgres } from '@toystore/harness';
import { postmasterOf } from './postmaster.js';
import { startBenchServer, type ServerProcess } from './server-process.js';

/** A PostgreSQL server for one measurement, with the clients and applications that use it. */
export class PrivateDatabase {
  private readonly cleanUps: (() => Promise<void>)[] = [];

  private constructor(
    readonly url: string,
    readonly pid: number,
  ) {}

  /** Starts PostgreSQL, and stops it together with its clients and applications when `use` has settled. */
  static async during<T>(use: (database: PrivateDatabase) => Promise<T>): Promise<T> {
    const server = await startPostgres();
    const database = new PrivateDatabase(server.url, postmasterOf(server));
    try {
      return await use(database);
    } finally {
      for (const cleanUp of database.cleanUps.reverse()) await cleanUp();
      await server.dispose();
    }
  }

  async connect(): Promise<pg.Client> {
    const client = new pg.Client(this.url);
    await client.connect();
    this.cleanUps.push(() => client.end());
    return client;
  }

  /** @param script the path of a built file, relative to `dist` */
  async startApplication(script: string, env: Record<string, string> = {}): Promise<ServerProcess> {
    const application = await startBenchServer(script, { ...env, DATABASE_URL: this.url });
    this.cleanUps.push(application.stop);
    return application;
  }
}
