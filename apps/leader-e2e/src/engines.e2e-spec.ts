import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { LeaderInterval, LeaderModule } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { type SharedLogEngine, SharedLogRefusedError } from '@quorumkit/leader/internal/testing';
import { postgres } from '@quorumkit/leader/postgres';
import { describeSharedLog } from '@quorumkit/leader/testing';
import { hasEtcd, hasPostgres, Relay, startEtcd, startPostgres, type TestServer } from '@toystore/harness';

if (!hasPostgres || !hasEtcd)
  console.warn(
    `NO SERVER: ${[hasPostgres ? [] : 'PostgreSQL', hasEtcd ? [] : 'etcd'].flat().join(' and ')} cannot be tested here. Debian: apt-get install postgresql etcd-server.`,
  );

/** The timeout is long enough that only an unresponsive server triggers it, not a stall of the test machine. */
const longTimeout = { callMs: 30_000 };
const kinds: readonly [string, boolean, () => Promise<TestServer>, (url: string) => SharedLogEngine][] = [
  ['PostgreSQL', hasPostgres, startPostgres, (url) => postgres(url, longTimeout)],
  ['etcd', hasEtcd, startEtcd, (url) => etcd(url, longTimeout)],
];

for (const [name, isInstalled, start, engineOf] of kinds) {
  (isInstalled ? describe : describe.skip)(name, () => {
    let server: TestServer;
    let groups = 0;
    beforeAll(async () => {
      server = await start();
    });
    afterAll(() => server?.dispose());

    describeSharedLog(name, async () => {
      const group = `group-${++groups}`;
      const [first, second] = [engineOf(server.url).open(group), engineOf(server.url).open(group)];
      await first.open();
      await second.open();
      return { first, second, dispose: async () => void (await Promise.all([first.close(), second.close()])) };
    });

    it('a log on PostgreSQL or etcd keeps acknowledged writes through a server crash, and its client reconnects', async () => {
      const log = engineOf(server.url).open('crash');
      await log.open();
      await log.append(1, 'genesis', 'kept', Buffer.from('kept'));
      await server.restart();

      await log.read(0, 1).catch(() => undefined);
      const slots = await log.read(1, 10);

      expect(slots.map(({ id }) => id)).toEqual(['kept']);
      await log.close();
    });

    it('a log on PostgreSQL or etcd is served in small responses to a reader on a slow network link', async () => {
      const slots = 32;
      const log = engineOf(server.url).open('slow');
      await log.open();
      for (let slot = 1, after = 'genesis'; slot <= slots; after = `s${slot++}`)
        await log.append(slot, after, `s${slot}`, Buffer.alloc(100_000));
      const { relay, url: address } = await Relay.before(server.url, { bytesPerSecond: 1_500_000 });
      const far = (name === 'etcd' ? etcd : postgres)(address, { callMs: 700 }).open('slow');

      let next = 1;
      for (let calls = 0; next <= slots && calls < 50; calls++)
        next += (await far.read(next, slots).catch(() => [])).length;

      expect(next).toBe(slots + 1);
      await Promise.all([log.close(), far.close()]);
      relay.close();
    });

    it('a log on PostgreSQL or etcd rejects a snapshot whose state is too large, before anything is written', async () => {
      const options = { ...longTimeout, maxSnapshotBytes: 1024 * 1024 };
      const log = (name === 'etcd' ? etcd : postgres)(server.url, options).open('large');
      await log.open();

      const rejection = log.saveSnapshot(
        { index: 1, term: 1, slot: 1, after: 'genesis' },
        Buffer.alloc(1024 * 1024 + 1),
      );

      await expect(rejection).rejects.toThrow('has 1048577 bytes, but a snapshot is limited to 1048576');
      expect(await log.loadSnapshot()).toBeUndefined();
      await log.close();
    });
  });
}

(hasEtcd ? describe : describe.skip)('an etcd whose storage is full', () => {
  it('reports the full storage on append and on open, and still serves reads', async () => {
    const server = await startEtcd();
    await server.restart(['--quota-backend-bytes', String(6 * 1024 * 1024)]);
    const log = etcd(server.url, longTimeout).open('full');
    await log.open();
    const fill = async (): Promise<void> => {
      for (let slot = 1; slot < 20; slot++)
        await log.append(slot, slot === 1 ? 'genesis' : `s${slot - 1}`, `s${slot}`, Buffer.alloc(1024 * 1024));
    };

    await expect(fill()).rejects.toThrow(/storage is full.*disarm/);

    expect((await log.read(1, 1)).map(({ id }) => id)).toEqual(['s1']);
    const last = (await log.last?.()) ?? { slot: 0, id: '' };
    await expect(log.appendAtEnd?.(last, 'more', Buffer.alloc(1))).rejects.toMatchObject({ definite: true });
    await expect(etcd(server.url, longTimeout).open('full').open()).rejects.toThrow(SharedLogRefusedError);
    await log.close();
    await server.dispose();
  });
});

(hasPostgres ? describe : describe.skip)('a PostgreSQL server', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server?.dispose());

  it("stores the log for the manual's example application, whose scheduled jobs then run", async () => {
    process.env['DATABASE_URL'] = server.url;
    // Use a closed local port, so that requests to the leader's URL never leave this machine.
    process.env['LEADER_URL'] = 'http://127.0.0.1:1';
    const { promise: firstRun, resolve: ran } = Promise.withResolvers<void>();

    @Injectable()
    class Reports {
      @LeaderInterval('jobs', 10)
      write(): void {
        ran();
      }
    }

    // example: engine
    @Module({
      imports: [LeaderModule.forRoot({ groups: [{ name: 'jobs', engine: postgres(process.env.DATABASE_URL) }] })],
      providers: [Reports],
    })
    class ReportsModule {}
    // end

    const app = await NestFactory.createApplicationContext(ReportsModule, { logger: false });
    await firstRun;
    await app.close();
  });

  it.each([
    ['fsync=off', /fsync is off/],
    ['full_page_writes=off', /full_page_writes is off/],
    ['default_transaction_read_only=on', /standby or read-only/],
  ])(
    'is rejected, with an error that names the setting, if it cannot store writes durably: %s',
    async (setting, message) => {
      await server.restart(['-c', setting]);
      const log = postgres(server.url, longTimeout).open('refused');

      const rejection = log.open();

      await expect(rejection).rejects.toThrow(SharedLogRefusedError);
      await expect(rejection).rejects.toThrow(message);
      await log.close();
    },
  );
});

describe('a server address for the PostgreSQL or etcd engine', () => {
  it.each([undefined, '', 'db:5432', 'mysql://root@db/shop'])(
    'is rejected by postgres() unless it is a postgres:// URL: %j',
    (url) => {
      expect(() => postgres(url)).toThrow(/must have the form postgres:\/\//);
    },
  );

  it.each([undefined, '', 'etcd://', 'ftp://db:2379', 'etcd://user:secret@db'])(
    'is rejected by etcd() if it lacks a host, has an unsupported scheme or contains credentials: %j',
    (url) => {
      expect(() => etcd(url)).toThrow(/must have the form etcd:\/\//);
    },
  );

  it("appears without its password in the engine's description and in errors", () => {
    expect(postgres('postgres://ada:secret@db1,db2:5433/shop?sslmode=require').server).toBe(
      'PostgreSQL at db1,db2:5433/shop',
    );
    expect(() => postgres('postgres//ada:secret@db1')).toThrow(
      expect.not.stringContaining('secret') as unknown as Error,
    );
  });
});
