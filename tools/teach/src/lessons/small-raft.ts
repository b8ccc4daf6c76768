import { InvariantViolation } from '@quorumkit/raft';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { type Action, actions, restMs, type Turn } from './raft-actions.js';
import { clientName, RaftClient } from './raft-client.js';
import { recordReplicas } from './record-replicas.js';
import type { Detail, Played, SmallWorld } from './small-world.js';
import { replicaNames, ThreeReplicas } from './three-replicas.js';

/** The duration of one lesson step (a move). It exceeds any election timeout, so each step finds all timers due. */
const moveMs = 2_000;

export interface RaftMove {
  readonly kind: keyof typeof actions;
  readonly actor: string;
  /** The replica that is partitioned from the other two during this step of the lesson. */
  readonly away?: string | undefined;
}

/**
 * The three-replica simulation for the Raft lessons. Among the possible steps (`moves`), those that partition a replica
 * are listed first, because their replays show half as many messages.
 */
export const smallRaft: SmallWorld<RaftMove> = {
  moves: (Object.keys(actions) as RaftMove['kind'][]).flatMap((kind) =>
    replicaNames.flatMap((actor) =>
      ['r3', 'r2', 'r1', undefined]
        .filter((away) => away !== actor || actions[kind].byLeader)
        .map((away) => ({ kind, actor, away })),
    ),
  ),
  movesMax: 5,
  play(moves, recorder, detail) {
    if (recorder !== undefined) return record(moves, recorder, detail);
    try {
      return play(new ThreeReplicas(), moves);
    } catch (error) {
      // An internal assertion of Raft failed first, so these steps cannot demonstrate a violated guarantee.
      if (error instanceof InvariantViolation) return { kind: 'impossible' };
      throw error;
    }
  },
};

function record(moves: readonly RaftMove[], recorder: Recorder, detail: Detail | undefined): Played {
  const group = new ThreeReplicas();
  if (moves.some(({ kind }) => 'request' in actions[kind])) recorder.declare('client', [clientName]);
  recordReplicas(group, recorder, ({ kind }) => kind === 'command' || detail === 'no-op entries');
  return play(group, moves, recorder);
}

function play(group: ThreeReplicas, moves: readonly RaftMove[], recorder?: Recorder): Played {
  const { clock, network, replicas } = group;
  const client = new RaftClient(group, recorder);
  let isPossible = true;
  let writeCount = 0;
  for (const [offset, { kind, actor: name, away }] of moves.entries()) {
    const startMs = (offset + 1) * moveMs;
    const endMs = startMs + 2 * restMs;
    clock.runUntil(startMs);
    const { byLeader, request, describe, act }: Action = actions[kind];
    if (request === 'write') writeCount += 1;
    const peers = replicas.filter(({ id }) => id !== name && id !== away);
    const turn: Turn = { group, client, actor: group.replica(name), peers, command: `x=${writeCount}` };
    recorder?.note(
      `Move ${offset + 1}: ${away === undefined ? '' : `while ${away} is partitioned, `}${describe(turn)}.`,
      name,
    );
    network.heal();
    network.dropIf = () => false;
    if (away !== undefined) network.partition([away], replicaNames);
    recorder?.look();
    isPossible = byLeader === (turn.actor.role === 'leader');
    if (isPossible) act(turn);
    else
      recorder?.note(
        `The move has no effect: ${name} ${byLeader ? 'is not the leader' : 'is already the leader'}.`,
        name,
      );
    while (group.harm === undefined && clock.step(endMs));
    if (group.harm !== undefined) {
      recorder?.broken(group.harm.promise, group.harm.text);
      // Record the rest of this step, so that the lesson can compare the runs with and without the Raft rule.
      while (recorder !== undefined && clock.step(endMs));
      return { kind: 'broken' };
    }
  }
  return isPossible ? { kind: 'kept', state: group.state } : { kind: 'impossible' };
}
