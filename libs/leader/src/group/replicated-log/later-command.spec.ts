import { expect, it } from '@jest/globals';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { Notes } from '../../../test/state-machines/notes.js';

class NotesOfRelease extends Notes {
  constructor(readonly commands: number) {
    super();
  }
}

it('a member on an older release stops with an explanatory error at a command that it cannot apply, while the others continue', async () => {
  const clock = new ManualClock();
  let release = 1;
  const cluster = new InMemoryCluster({ clock, stateMachine: () => new NotesOfRelease(release) });
  await cluster.startMember('r1');
  release = 2;
  await cluster.startMember('r2');
  await cluster.startMember('r3');
  await clock.advance(3000);

  for (const [note, needs] of [
    ['known', 1],
    ['new', 2],
    ['later', 0],
  ] as const) {
    const proposed = cluster.leader?.log.propose(note, { needs });
    await clock.advance(1000);
    await proposed;
  }

  expect(cluster.fatalErrors).toEqual([
    expect.objectContaining({
      name: 'LaterCommandError',
      message: expect.stringMatching(
        /needs version 2 of the commands, but StateMachine\.commands of this member is 1.*Install the release/,
      ),
    }),
  ]);
  expect(cluster.members.map(({ isRunning, stateMachine }) => [isRunning, stateMachine.notes])).toEqual([
    [false, ['known']],
    [true, ['known', 'new', 'later']],
    [true, ['known', 'new', 'later']],
  ]);
  await cluster.stop();
});

it('a command that requires a newer version than the leader supports is rejected before anything is written', async () => {
  const clock = new ManualClock();
  const cluster = new InMemoryCluster({ clock, stateMachine: () => new NotesOfRelease(2) });
  await cluster.start();
  await clock.advance(3000);
  const { election, log } = cluster.leader ?? cluster.member('r1');
  const before = election.state().lastLogIndex;

  for (const needs of [3, -1, 0.5, Number.NaN])
    await expect(log.propose('x', { needs })).rejects.toMatchObject({ reason: 'notEncodable', definite: true });

  expect(election.state().lastLogIndex).toBe(before);
  await cluster.stop();
});
