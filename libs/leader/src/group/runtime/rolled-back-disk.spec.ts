import { describe, expect, it } from '@jest/globals';
import { Registry } from 'prom-client';
import type { TraceEvent } from '@quorumkit/raft';
import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { describeTrace } from '../../nest/hosting/trace-line.js';
import type { FileLogStore } from '../../log-store/file-log-store.js';
import { SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import { LeaderMetrics } from '../../nest/monitoring/leader-metrics.js';
import { Notes } from '../../../test/state-machines/notes.js';
import { InMemoryCluster, type MemberStorage } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { afterTest } from '../../../test/after-test.js';
import { simulatedStore } from '../../../test/log-store/simulated-store.js';

/** In-memory storage that a test can back up and later restore, as an administrator would do with a disk. */
class BackedUpStorage implements MemberStorage {
  private disk = new SimulatedDisk();
  private backup = this.disk;

  newStore(): FileLogStore {
    return simulatedStore(this.disk);
  }

  crash(): void {
    this.disk.kill();
  }

  backUp(): void {
    this.backup = this.disk.copy();
  }

  rollBack(): void {
    this.disk = this.backup.copy();
  }
}

/** Sets up a group with four committed commands. One follower is down, and has a backup that contains only two. */
async function withBackup() {
  const clock = new ManualClock(1000);
  const storages = new Map<string, BackedUpStorage>();
  const traces: (TraceEvent & { readonly by: string })[] = [];
  const cluster = new InMemoryCluster<Notes>({
    stateMachine: () => new Notes(),
    clock,
    storage: (id) => {
      const storage = new BackedUpStorage();
      storages.set(id, storage);
      return storage;
    },
    observer: (id) => ({ trace: (event) => void traces.push({ ...event, by: id }) }),
  });
  afterTest(() => cluster.stop());
  await cluster.start();
  await clock.until(() => cluster.leader !== undefined, 'a serving leader');
  const leader = cluster.leader?.id;
  const victim = cluster.ids.find((id) => id !== leader) as string;
  const storage = storages.get(victim) as BackedUpStorage;
  const write = async (note: string): Promise<void> => {
    let written = false;
    void cluster.leader?.log.propose(note).then(() => (written = true));
    await clock.until(() => written, `${note} to be written`);
    await clock.until(() => cluster.members.every(({ stateMachine }) => stateMachine.notes.includes(note)), note);
  };
  for (const note of ['a', 'b']) await write(note);
  storage.backUp();
  for (const note of ['c', 'd']) await write(note);
  await cluster.crash(victim);
  const restart = async (): Promise<void> => {
    await cluster.startMember(victim);
    await clock.until(() => cluster.member(victim).stateMachine.notes.length === 4, 'it to have everything');
  };
  const rollbacks = () => traces.filter((event) => event.kind === 'followerRegressed');
  return { cluster, leader, victim, storage, restart, rollbacks };
}

describe('a follower whose disk was rolled back', () => {
  it('is detected by the leader to which it had acknowledged more entries, and receives the lost entries again', async () => {
    const { cluster, leader, victim, storage, restart, rollbacks } = await withBackup();
    storage.rollBack();

    await restart();

    expect(cluster.leader?.id).toBe(leader);
    expect(rollbacks()).toEqual([expect.objectContaining({ by: leader, peer: victim })]);
    expect(cluster.member(victim).stateMachine.notes).toEqual(['a', 'b', 'c', 'd']);
  });

  it('is not confused with a follower that only restarted: an ordinary restart reports no rollback', async () => {
    const { restart, rollbacks } = await withBackup();

    await restart();

    expect(rollbacks()).toEqual([]);
  });

  it('causes an error log with advice, and is counted in a metric', async () => {
    const { cluster, victim, storage, restart, rollbacks } = await withBackup();
    storage.rollBack();
    await restart();
    const event = rollbacks()[0] as TraceEvent;
    const registry = new Registry();
    const config = { name: 'notes', nodeId: cluster.leader?.id };

    new LeaderMetrics(registry).observer({ config } as HostedGroup).trace?.(event);

    expect(describeTrace(event)).toMatchObject({
      level: 'error',
      text: expect.stringMatching(new RegExp(`^${victim} has lost acknowledged entries: .* empty its folder`)),
    });
    expect(await registry.metrics()).toMatch(/leader_follower_rollbacks_total\{.*peer="r\d"\} 1/);
  });
});
