import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { GroupIdentity } from '../../wire/group-id/group-identity.js';
import { originOfExport } from '../../wire/group-id/group-origin.js';
import { type OtherGroup, PeerIdentities } from '../../wire/group-id/peer-identities.js';
import { leaderOf, outcome } from '../../../test/manual-cluster.js';
import { Notes } from '../../../test/state-machines/notes.js';

const monday = originOfExport(Buffer.from('monday'));
const tuesday = originOfExport(Buffer.from('tuesday'));
const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

/** Three machines whose disks can be replaced by an import. Only the imported state's origin is simulated. */
function machines(seed: number, firstOrigin: string | undefined) {
  const clock = new ManualClock(1000);
  const prng = new Prng(seed);
  const newDisk = (origin: string | undefined) => ({
    store: new MemoryLogStore({ name: 'disk' }),
    origin,
    groupId: undefined as string | undefined,
  });
  const disks = new Map(['r1', 'r2', 'r3'].map((id) => [id, newDisk(firstOrigin)]));
  const diskOf = (id: string) => disks.get(id) as ReturnType<typeof newDisk>;
  const reports: OtherGroup[] = [];
  const cluster = new InMemoryCluster({
    clock,
    stateMachine: () => new Notes(),
    storage: (id) => ({ newStore: () => diskOf(id).store, crash: () => diskOf(id).store.crash() }),
    peerIdentities(id, url) {
      const disk = diskOf(id);
      const identity = new GroupIdentity(disk.groupId, (groupId) => (disk.groupId = groupId), disk.origin);
      const report = (found: OtherGroup) => void reports.push(found);
      return new PeerIdentities(identity, url, () => clock.now(), report, 3);
    },
  });
  return {
    clock,
    cluster,
    reports,
    idOf: (id: string) => diskOf(id).groupId,
    notesOf: (id: string) => cluster.member(id).stateMachine.notes,
    importInto: (id: string, origin: string) => disks.set(id, newDisk(origin)),
    propose: async (note: string) => outcome(clock, (await leaderOf(clock, cluster)).log.propose(note)),
    /** Starts members in a random order, with pauses both shorter and longer than an election. */
    async start(...ids: string[]) {
      while (ids.length > 0) {
        await cluster.startMember(ids.splice(prng.integer(0, ids.length - 1), 1)[0] as string);
        await clock.advance(prng.integer(0, 1) * prng.integer(0, 3000));
      }
    },
  };
}

describe('a group that was created from an export', () => {
  describe.each([
    ['the exported group', undefined],
    ['a group that imported another file', tuesday],
    ['a group that imported the same file earlier', monday],
  ])('and a returning member of %s', (_, oldOrigin) => {
    it.each(seeds)('exchange no data, and the new group makes progress with seed %i', async (seed) => {
      const { clock, cluster, reports, idOf, notesOf, importInto, propose, start } = machines(seed, oldOrigin);
      await start('r1', 'r2', 'r3');
      await propose('old');
      await clock.until(() => idOf('r3') !== undefined && notesOf('r3').length === 1, 'r3 to have the old state');
      await cluster.stop();
      const oldLastIndex = cluster.member('r3').log.appliedIndex;

      for (const id of ['r1', 'r2']) importInto(id, monday);
      await start('r1', 'r2', 'r3');
      for (let count = 0; count <= oldLastIndex; count++) await propose('new');
      await clock.advance(15_000);

      expect(new Set([...notesOf('r1'), ...notesOf('r2')])).toEqual(new Set(['new']));
      expect(notesOf('r3')).not.toContain('new');
      expect(idOf('r1')).toMatch(new RegExp(`^${monday}-`));
      expect([idOf('r2') === idOf('r1'), idOf('r3') === idOf('r1')]).toEqual([true, false]);
      expect(reports).toContainEqual(expect.objectContaining({ peer: 'r3' }));
      expect(cluster.fatalErrors).toEqual([]);
      await cluster.stop();
    });
  });

  it('has no leader if each member imported another file', async () => {
    const { clock, cluster, reports, importInto, start } = machines(1, monday);
    importInto('r2', tuesday);
    importInto('r3', originOfExport(Buffer.from('wednesday')));

    await start('r1', 'r2', 'r3');
    await clock.advance(15_000);

    expect(cluster.leader).toBeUndefined();
    expect(reports).toContainEqual(expect.objectContaining({ own: monday, theirs: tuesday }));
    await cluster.stop();
  });

  it.each(seeds)('admits a member that starts late, and reports nothing, with seed %i', async (seed) => {
    const { clock, cluster, reports, idOf, notesOf, propose, start } = machines(seed, monday);
    await start('r1', 'r2');
    await propose('first');
    await clock.until(() => idOf('r1') !== undefined, 'two members to commit an id');

    await start('r3');
    await clock.until(() => notesOf('r3').length === 1, 'r3 to catch up');

    expect(idOf('r3')).toBe(idOf('r1'));
    expect(reports).toEqual([]);
    await cluster.stop();
  });
});
