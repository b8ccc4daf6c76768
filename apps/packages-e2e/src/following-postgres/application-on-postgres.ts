import { freePort } from '@quorumkit/leader/testing';
import pg from 'pg';
import { type RunningProgram, startPostgres } from '@toystore/harness';
import { untilTrue } from '../counting.js';
import { startProgram } from '../run.js';

export interface ApplicationOnPostgres {
  readonly program: RunningProgram;
  readonly sql: (text: string) => Promise<unknown>;
  readonly get: (path: string) => Promise<{ readonly body: unknown; readonly isHit: boolean }>;
  /** Requests the path until the response is a cache hit. */
  readonly warm: (path: string) => Promise<unknown>;
}

/** Runs a built application on a new PostgreSQL server, on which `setup` has run, until `use` has settled. */
export async function withApplicationOnPostgres(
  folder: string,
  main: string,
  setup: string,
  use: (application: ApplicationOnPostgres) => Promise<void>,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const server = await startPostgres();
  const client = new pg.Client(server.url);
  const port = await freePort();
  const get: ApplicationOnPostgres['get'] = async (path) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    return { body: await response.json(), isHit: response.headers.get('cache-status')?.includes('; hit') === true };
  };
  const warm = (path: string): Promise<unknown> => untilTrue(async () => (await get(path)).isHit);
  let program: RunningProgram | undefined;
  try {
    await client.connect();
    await client.query(setup);
    const env = { DATABASE_URL: server.url, PORT: `${port}`, ...settings };
    program = startProgram(folder, process.execPath, [main], env);
    await program.printed('successfully started');
    await use({ program, sql: (text) => client.query(text), get, warm });
  } finally {
    await program?.end('SIGKILL');
    await client.end();
    await server.dispose();
  }
}
