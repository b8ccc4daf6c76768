import { expect, it } from '@jest/globals';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { NoStateMachine } from './no-state-machine.js';
import type { StateMachine } from './state-machine.js';
import { Notes } from '../../../test/state-machines/notes.js';

it('a group without a state machine elects a leader, and rejects commands before anything is written', async () => {
  const clock = new ManualClock();
  const cluster = new InMemoryCluster({ clock, stateMachine: () => new NoStateMachine('test') });
  await cluster.start();
  await clock.advance(3000);
  const { election, log } = cluster.leader ?? cluster.member('r1');
  const before = election.state().lastLogIndex;

  const proposed = log.propose('x');

  await expect(proposed).rejects.toMatchObject({ code: 'PROPOSAL_REJECTED', reason: 'noStateMachine', definite: true });
  expect(election.state()).toMatchObject({ serving: true, lastLogIndex: before });
  await cluster.stop();
});

it('a member that lacks its group’s state machine stops at the first command, and names the missing provider', async () => {
  const clock = new ManualClock();
  let stateMachine: StateMachine = new NoStateMachine('test');
  const cluster = new InMemoryCluster({ clock, stateMachine: () => stateMachine });
  await cluster.startMember('r1');
  stateMachine = new Notes();
  await cluster.startMember('r2');
  await cluster.startMember('r3');
  await clock.advance(3000);

  const proposed = cluster.leader?.log.propose('x');
  await clock.advance(1000);
  await proposed;

  expect(cluster.fatalErrors).toEqual([
    expect.objectContaining({
      name: 'MissingStateMachineError',
      message: expect.stringContaining("@ReplicatedStateMachine('test')"),
    }),
  ]);
  expect(cluster.members.map(({ isRunning }) => isRunning)).toEqual([false, true, true]);
  await cluster.stop();
});
