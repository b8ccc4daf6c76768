import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { Notes } from '../../../test/state-machines/notes.js';

/** The outcomes that were reported for the proposals with one idempotency key, over all attempts. */
interface Reported {
  acknowledged?: number;
  maybe: boolean;
  open: boolean;
}

class Run {
  readonly clock = new ManualClock(1000);
  readonly reported = new Map<string, Reported>();
  /** The group id that each member has stored in its data directory. */
  readonly groupIds = new Map<string, string>();
  readonly otherGroups: object[] = [];
  readonly cluster: InMemoryCluster<Notes>;
  /** The member whose disk fails to store the group's id. */
  private forgetful: string | undefined = 'r1';
  private readonly prng: Prng;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.cluster = new InMemoryCluster({
      stateMachine: () => new Notes(),
      clock: this.clock,
      syncMs: this.prng.integer(1, 4),
      limits: { snapshotEveryEntries: this.prng.integer(10, 39) },
      tuning: { trailingEntries: this.prng.integer(0, 19) },
      peerIdentities: (id, url) => this.peerIdentities(id, url),
    });
  }

  private peerIdentities(id: string, url: string): PeerIdentities {
    const isNoteLost = this.forgetful === id;
    const identity = new GroupIdentity(this.groupIds.get(id), (groupId) => {
      if (!isNoteLost) this.groupIds.set(id, groupId);
    });
    return new PeerIdentities(
      identity,
      url,
      () => this.clock.now(),
      (found) => this.otherGroups.push(found),
    );
  }

  async play(steps: number): Promise<void> {
    await this.cluster.start();
    for (let step = 0; step < steps; step++) {
      await this.oneStep(step);
      await this.clock.advance(this.prng.integer(0, 59));
    }
    this.cluster.network.heal();
    this.forgetful = undefined;
    for (const id of this.cluster.ids) if (!this.cluster.member(id).isRunning) await this.cluster.startMember(id);
    await this.cluster.crash('r1');
    await this.cluster.startMember('r1');
    await this.clock.until(() => this.cluster.leader !== undefined, 'a leader after the faults', 60_000);
    await this.clock.until(
      () => [...this.reported.values()].every(({ open }) => !open),
      'every caller to have a result',
      60_000,
    );
    await this.clock.until(() => this.groupIds.size === 3, 'every member to keep the id of its group', 60_000);
    this.propose('last', 'r1', 'r2', 'r3');
    await this.clock.until(
      () =>
        new Set(this.cluster.members.map(({ log }) => log.appliedIndex)).size === 1 &&
        this.reported.get('last')?.open === false,
      'all replicas to have applied everything',
      60_000,
    );
  }

  /** Stopping the cluster waits for disk syncs, which complete only when the manual clock advances. */
  async end(): Promise<void> {
    let stopped = false;
    void this.cluster.stop().then(() => (stopped = true));
    await this.clock.until(() => stopped, 'the cluster to stop');
  }

  private async oneStep(step: number): Promise<void> {
    const { cluster, prng } = this;
    const pick = <T>(values: readonly T[]) => values[prng.integer(0, values.length - 1)] as T;
    const id = pick(cluster.ids);
    switch (prng.integer(0, 11)) {
      case 0:
        if (cluster.member(id).isRunning) await cluster.crash(id);
        return;
      case 1:
      case 2:
        if (!cluster.member(id).isRunning) await cluster.startMember(id);
        return;
      case 3:
        cluster.network.cut(id, pick(cluster.ids));
        return;
      case 4:
        cluster.network.isolate(id, cluster.ids);
        return;
      case 5:
        cluster.network.heal();
        return;
      case 6:
        void cluster.leader?.election.transferLeadership().catch(() => undefined);
        return;
      case 7: {
        const unsure = [...this.reported]
          .filter(([, { maybe, open, acknowledged }]) => maybe && !open && acknowledged === undefined)
          .map(([key]) => key);
        if (unsure.length > 0) this.propose(pick(unsure), cluster.leader?.id ?? id);
        return;
      }
      default:
        for (let count = prng.integer(0, 3); count >= 0; count--)
          this.propose(`k${step}-${count}`, cluster.leader?.id ?? id);
    }
  }

  private propose(key: string, ...at: readonly string[]): void {
    const reported: Reported = this.reported.get(key) ?? { maybe: false, open: false };
    this.reported.set(key, reported);
    const target = at.find((id) => this.cluster.member(id).election.state().role === 'leader') ?? (at[0] as string);
    reported.open = true;
    this.cluster
      .member(target)
      .log.propose(key, { key })
      .then(({ result }) => (reported.acknowledged = result as number))
      .catch((error: { readonly definite: boolean }) => (reported.maybe ||= !error.definite))
      .finally(() => (reported.open = false));
  }
}

const seeds =
  process.env['SEED'] === undefined
    ? Array.from({ length: Number(process.env['SEEDS'] ?? 12) }, (_, position) => position + 1)
    : [Number(process.env['SEED'])];

describe('a group under random crashes, partitions and leadership transfers', () => {
  // A failure names its seed; replay it alone with: SEED=<seed> jest random-faults
  it.each(seeds)(
    'upholds every guarantee with seed %i',
    async (seed) => {
      const run = new Run(seed);

      await run.play(250);

      const [ledger, ...others] = run.cluster.members.map(({ stateMachine }) => stateMachine.notes) as [
        string[],
        ...string[][],
      ];
      for (const other of others) expect(other).toEqual(ledger);
      expect(new Set(ledger).size).toBe(ledger.length);
      for (const [key, { acknowledged, maybe }] of run.reported) {
        const place = ledger.indexOf(key) + 1;
        if (acknowledged !== undefined) expect([key, place]).toEqual([key, acknowledged]);
        else if (!maybe) expect([key, place]).toEqual([key, 0]);
      }
      expect([...run.reported.values()].some(({ acknowledged }) => acknowledged !== undefined)).toBe(true);
      expect(new Set(run.groupIds.values()).size).toBe(1);
      expect(run.otherGroups).toEqual([]);
      expect(run.cluster.fatalErrors).toEqual([]);
      await run.end();
    },
    120_000,
  );
});
