import { afterEach, describe, expect, it } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import {
  hasEtcd,
  hasPostgres,
  polling,
  startEtcd,
  startEtcdCluster,
  startPostgres,
  startPostgresPair,
  type TestServer,
} from '@toystore/harness';
import { FleetClient, FleetMember } from './programs/member-fleet.js';

/** How long faults are injected on each engine. For a long campaign, run `ENGINES_SECONDS=3600 npx nx e2e leader-e2e`. */
const seconds = Number(process.env['ENGINES_SECONDS'] ?? 20);
const waitMs = 120_000;

/** Three processes that store their log on one database server, and clients that propose commands continuously. */
class Fleet {
  readonly gapsMs: number[] = [];

  private constructor(
    readonly server: TestServer,
    readonly members: readonly FleetMember[],
    readonly clients: readonly FleetClient[],
  ) {}

  static async start(start: () => Promise<TestServer>, leaseMs: number): Promise<Fleet> {
    const server = await start();
    const members = await Promise.all([1, 2, 3].map(() => FleetMember.on(server.url, leaseMs)));
    const fleet = new Fleet(
      server,
      members,
      ['ada', 'ben', 'cem', 'dan'].map((name) => new FleetClient(name, members)),
    );
    await fleet.progress();
    await fleet.until('all processes respond', async () =>
      (await fleet.states()).every((state) => state !== undefined),
    );
    return fleet;
  }

  /** The member that has acknowledged a command in the highest term, and that term. */
  get leading(): { readonly by: FleetMember; readonly term: number } {
    const all = this.clients.flatMap(({ latest }) => latest ?? []);
    return all.reduce((newest, each) => (each.term > newest.term ? each : newest));
  }

  get follower(): FleetMember {
    return this.members.find((member) => member !== this.leading.by) as FleetMember;
  }

  states(): Promise<readonly (Awaited<ReturnType<FleetMember['state']>> | undefined)[]> {
    return Promise.all(this.members.map((member) => member.state()));
  }

  /** Returns the states once all members have applied `count` commands. Any single request for them may time out. */
  async statesAfter(count: number): ReturnType<Fleet['states']> {
    let states: Awaited<ReturnType<Fleet['states']>> = [];
    await this.until('all members have applied every command', async () => {
      states = await this.states();
      return states.every((state) => state !== undefined && state.applied >= count);
    });
    return states;
  }

  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    await polling({ limitMs: waitMs, everyMs: 10 })(what, async () => {
      if (await condition()) return true;
      const failures = this.members.flatMap(({ failure }) => failure ?? []);
      if (failures.length > 0) throw new Error([`A member failed before ${what}.`, ...failures].join('\n'));
      return false;
    });
  }

  /** Waits until every client has an acknowledgement for a command that it proposed after this call. */
  async progress(): Promise<void> {
    const before = this.clients.map(({ acknowledged }) => acknowledged);
    await this.until('every client has made progress', () =>
      this.clients.every(({ acknowledged }, place) => acknowledged > (before[place] as number) + 1),
    );
  }

  /** Kills the leader, and measures the time until the next leader's first acknowledgement. */
  async killLeader(): Promise<void> {
    const { by, term } = this.leading;
    const killedAt = performance.now();
    await by.kill();
    await this.until('another process leads', () => this.leading.term > term);
    const next = this.clients.flatMap(({ latest }) => (latest !== undefined && latest.term > term ? latest.at : []));
    this.gapsMs.push(Math.round(Math.min(...next) - killedAt));
    by.start();
    await this.until('the restarted process responds', async () => (await by.state()) !== undefined);
  }

  async killFollower(): Promise<void> {
    const { follower } = this;
    await follower.kill();
    await this.progress();
    follower.start();
  }

  async crashServer(): Promise<void> {
    await this.server.crash();
    await sleep(700);
    await this.server.restart();
  }

  async dispose(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.abandon()));
    await Promise.all(this.members.map((member) => member.dispose()));
    await this.server.dispose();
  }
}

const faults: readonly ((fleet: Fleet, round: number) => Promise<void>)[] = [
  (fleet) => fleet.killLeader(),
  (fleet, round) => fleet.leading.by.pause(300 + ((round * 700) % 2500)),
  (fleet) => fleet.killLeader(),
  (fleet) => fleet.crashServer(),
  (fleet) => fleet.killFollower(),
  (fleet) => fleet.killLeader(),
  (fleet, round) => fleet.follower.pause(300 + ((round * 700) % 2500)),
];

/** A three-member etcd cluster that acts as one server. Each crash hits a different member, and two keep running. */
async function startEtcdOfThree(): Promise<TestServer> {
  const members = await startEtcdCluster(3);
  let crashes = 0;
  const victim = (): TestServer => members[crashes % members.length] as TestServer;
  return {
    url: `etcd://${members.map(({ url }) => new URL(url).host).join(',')}`,
    folder: victim().folder,
    crash: () => victim().crash(),
    async restart() {
      await victim().restart();
      crashes++;
    },
    dispose: async () => void (await Promise.all(members.map((member) => member.dispose()))),
  };
}

const kinds: readonly [string, boolean, () => Promise<TestServer>][] = [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
  ['an etcd of three members', hasEtcd, startEtcdOfThree],
];

for (const [name, isInstalled, start] of kinds) {
  (isInstalled ? describe : describe.skip)(`replica processes with their log on ${name}`, () => {
    let fleet: Fleet | undefined;
    afterEach(async () => {
      await fleet?.dispose();
    });

    it(
      `neither lose nor duplicate commands while they and the server are killed and paused (${seconds} s)`,
      async () => {
        fleet = await Fleet.start(start, 1000);
        const { clients, gapsMs } = fleet;

        const end = performance.now() + seconds * 1000;
        for (let round = 0; performance.now() < end; round++) {
          await faults[round % faults.length]?.(fleet, round);
          await fleet.progress();
        }
        await Promise.all(clients.map((client) => client.end()));

        const acknowledged = clients.reduce((sum, client) => sum + client.acknowledged, 0);
        const [first, ...others] = await fleet.statesAfter(acknowledged);
        expect(first?.faults).toEqual([]);
        expect(first?.applied).toBe(acknowledged);
        expect(others).toEqual([first, first]);
        gapsMs.sort((left, right) => left - right);
        console.log(
          `${name}: ${acknowledged} steps. From the end of a leader to the next acknowledgement: median ${gapsMs[Math.floor(gapsMs.length / 2)]} ms of ${gapsMs.join(', ')}.`,
        );
      },
      seconds * 1000 + 5 * waitMs,
    );

    it('fail over immediately when the leader is killed, however long its lease is', async () => {
      const group = await Fleet.start(start, 60_000);
      fleet = group;

      // A follower that has had no response from the leader yet cannot distinguish a crash from a wrong address, and
      // would wait for the leader's lease to expire.
      await group.until(
        'both followers have had a response from the leader',
        async () => (await group.leading.by.followers()) >= 2,
      );

      await group.killLeader();

      expect(group.gapsMs[0]).toBeLessThan(30_000);
    }, 300_000);
  });
}

/**
 * Cancels the wait of commits for a synchronous standby that is down. Those commits succeed and are readable, but exist
 * only on the primary.
 */
async function cancelCommits(server: TestServer, count: number): Promise<void> {
  const admin = new Client({ connectionString: server.url });
  await admin.connect();
  for (let cancelled = 0; cancelled < count; await sleep(10)) {
    const { rowCount } = await admin.query(
      `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`,
    );
    cancelled += rowCount ?? 0;
  }
  await admin.end();
}

(hasPostgres ? describe : describe.skip)('processes on a PostgreSQL with a synchronous standby', () => {
  it('keep working and lose no command when the standby is promoted', async () => {
    const { primary, standby } = await startPostgresPair();
    const hosts = [primary, standby].map(({ url }) => new URL(url).host).join(',');
    const url = `postgres://test@${hosts}/postgres?target_session_attrs=read-write`;
    const fleet = await Fleet.start(() => Promise.resolve({ ...primary, url }), 1000);
    try {
      await standby.crash();
      await cancelCommits(primary, 3);
      await primary.crash();
      await standby.restart();
      const admin = new Client({ connectionString: standby.url });
      await admin.connect();
      await admin.query('SELECT pg_promote()');
      await admin.end();

      await fleet.progress();

      await Promise.all(fleet.clients.map((client) => client.end()));
      const acknowledged = fleet.clients.reduce((sum, client) => sum + client.acknowledged, 0);
      expect(await fleet.statesAfter(acknowledged)).toMatchObject(
        fleet.members.map(() => ({ applied: acknowledged, faults: [] })),
      );
    } finally {
      await fleet.dispose();
      await standby.dispose();
    }
  }, 300_000);
});
