import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer, until } from '@toystore/harness';
import { LeaderCron } from '../../jobs/nest/leader-cron.decorator.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { freePort } from '../../testing/free-port.js';
import { postgres } from '../postgres/index.js';

jest.setTimeout(90_000);

class Ticks {
  runs = 0;

  @LeaderCron('* * * * * *')
  tick(): void {
    this.runs++;
  }
}

(hasPostgres ? describe : describe.skip)("a backup that was loaded over another installation's tables", () => {
  let server: TestServer;
  let admin: Client;
  beforeAll(async () => {
    server = await startPostgres();
    admin = new Client(server.url);
    await admin.connect();
    await runJob();
  });
  afterAll(async () => {
    await admin?.end();
    await server?.dispose();
  });

  async function runUntil<Result extends string | boolean>(
    what: string,
    find: (ticks: Ticks, lines: string[]) => Result | undefined | false,
  ) {
    const lines: string[] = [];
    const note = (text: string): void => void lines.push(text);
    const leader = LeaderModule.forRoot({
      engine: postgres(server.url),
      nodeId: 'a',
      members: [{ id: 'a', url: `http://127.0.0.1:${await freePort()}` }],
      auth: 'none',
      metrics: false,
      logger: { log: note, warn: note, error: note },
    });
    const root = { module: class AppModule {}, imports: [leader], providers: [Ticks] };
    const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
    return until(what, () => find(app.get(Ticks), lines)).finally(() => app.close());
  }
  const runJob = (): Promise<unknown> => runUntil('a run', ({ runs }) => runs > 0);
  const snapshotAt = (slot: number): string =>
    `INSERT INTO quorumkit.quorumkit_snapshots VALUES ('main', 900, 9, ${slot}, 'other', '{}')`;

  it.each([
    ["its snapshot lies beyond the log's end", snapshotAt(1000)],
    ['its snapshot lies within the log', snapshotAt(2)],
    ['the rows of both logs are mixed', `UPDATE quorumkit.quorumkit_log SET id = 'other' WHERE slot = 1`],
  ])('lets the application start, and is repaired by the logged statements, if %s', async (_, damage) => {
    await admin.query(damage);

    await admin.query(
      await runUntil('the advice', (_ticks, lines) => /(DELETE [^;]*; ?)+/.exec(lines.join('\n'))?.[0]),
    );

    expect(await runJob()).toBe(true);
  });
});
