import { InvariantViolation } from '@quorumkit/raft';
import { bytesOf, type SimulatedReplica } from '@quorumkit/raft/testing';
import { recordCluster } from '../recording/record-cluster.js';
import type { Recorder } from '../recording/recorder.js';
import type { Played, SmallWorld } from './small-world.js';
import { neverMs, replicaNames, ThreeReplicas, workingDisk } from './three-replicas.js';

/** One move under way. */
interface Turn {
  readonly group: ThreeReplicas;
  readonly actor: SimulatedReplica;
  /** The others that are not cut off. */
  readonly peers: readonly SimulatedReplica[];
}

interface Action {
  /** Whether it takes a replica that believes it leads, or one that does not. */
  readonly byLeader: boolean;
  readonly tell: (actor: string, peers: readonly string[]) => string;
  readonly act: (turn: Turn) => void;
}

/** Longer than any election timeout, so that every move finds all timers due. */
const moveMs = 2_000;
/** Everything that a move sets going has come to rest by then. */
const restMs = 400;
const secondTryMs = 150;

const actions = {
  stand: { byLeader: false, tell: (actor) => `${actor} stands for election`, act: stand },
  write: { byLeader: true, tell: (actor) => `a client writes at ${actor}`, act: write },
  read: { byLeader: true, tell: (actor) => `a client reads at ${actor}`, act: ({ group, actor }) => group.read(actor) },
  'two stand': {
    byLeader: false,
    tell: (actor, [rival = 'nobody else']) => `${actor} and ${rival} stand at once, and cannot hear each other`,
    act: (turn) => {
      const [rival = turn.actor] = turn.peers;
      turn.group.network.cut(turn.actor.id, rival.id);
      for (const actor of [turn.actor, rival]) actor.give({ kind: 'tick' });
    },
  },
  'stand and die': {
    byLeader: false,
    tell: (actor) => `${actor} stands for election, and dies before any entry of its log gets through`,
    act: (turn) => standAndDie(turn, 0),
  },
  'stand, copy one entry and die': {
    byLeader: false,
    tell: (actor) => `${actor} stands for election, and dies when one entry of its log has got through`,
    act: (turn) => standAndDie(turn, 1),
  },
  'stand and read': {
    byLeader: false,
    tell: (actor) => `${actor} stands for election, and a client reads there the moment it leads`,
    act: (turn) => {
      const { group, actor } = turn;
      const untilMs = group.clock.now + restMs;
      stand(turn);
      while (actor.role !== 'leader' && group.clock.step(untilMs));
      if (group.harm === undefined) group.read(actor);
    },
  },
  'stand, voters lose power': {
    byLeader: false,
    tell: (actor, peers) => `${actor} stands for election, and ${powerFails(peers)}`,
    act: (turn) => losePower(turn, turn.peers, stand),
  },
  'write, followers lose power': {
    byLeader: true,
    tell: (actor, peers) => `a client writes at ${actor}, and ${powerFails(peers)}`,
    act: (turn) => losePower(turn, turn.peers, write),
  },
  'write, leader loses power': {
    byLeader: true,
    tell: (actor) => `a client writes at ${actor}, and ${powerFails([actor])}`,
    act: (turn) => losePower(turn, [turn.actor], write),
  },
} satisfies Record<string, Action>;

export interface RaftMove {
  readonly kind: keyof typeof actions;
  readonly actor: string;
  /** Cut off from both others during the move. */
  readonly away?: string | undefined;
}

/** Moves with a replica away come first: they have half the messages to read. */
export const smallRaft: SmallWorld<RaftMove> = {
  moves: (Object.keys(actions) as RaftMove['kind'][]).flatMap((kind) =>
    replicaNames.flatMap((actor) =>
      ['r3', 'r2', 'r1', undefined]
        .filter((away) => away !== actor || actions[kind].byLeader)
        .map((away) => ({ kind, actor, away })),
    ),
  ),
  movesMax: 5,
  play(moves, recorder) {
    try {
      return play(moves, recorder);
    } catch (error) {
      // The core has stopped itself before harm was done.
      if (error instanceof InvariantViolation && recorder === undefined) return { kind: 'impossible' };
      throw error;
    }
  },
};

function play(moves: readonly RaftMove[], recorder: Recorder | undefined): Played {
  const group = new ThreeReplicas();
  const { clock, network, replicas } = group;
  if (recorder !== undefined) recordCluster(group, recorder);
  let isPossible = true;
  for (const [offset, { kind, actor: name, away }] of moves.entries()) {
    const startMs = (offset + 1) * moveMs;
    clock.runUntil(startMs);
    const { byLeader, tell, act }: Action = actions[kind];
    const actor = group.replica(name);
    const peers = replicas.filter(({ id }) => id !== name && id !== away);
    const sentence = tell(
      name,
      peers.map(({ id }) => id),
    );
    recorder?.note(`Move ${offset + 1}: ${away === undefined ? '' : `while ${away} is cut off, `}${sentence}.`, name);
    network.heal();
    network.dropIf = () => false;
    if (away !== undefined) network.partition([away], replicaNames);
    recorder?.look();
    isPossible = byLeader === (actor.role === 'leader');
    if (isPossible) act({ group, actor, peers });
    else recorder?.note(`Nothing comes of it: ${name} ${byLeader ? 'does not lead' : 'leads already'}.`, name);
    while (group.harm === undefined && clock.step(startMs + 2 * restMs));
    if (group.harm !== undefined) {
      recorder?.broken(group.harm.promise, group.harm.text);
      // What is under way still arrives, or it would be shown as lost.
      clock.runUntil(clock.now + network.conditions.delayMaxMs);
      return { kind: 'broken' };
    }
  }
  return isPossible ? { kind: 'kept', state: group.state } : { kind: 'impossible' };
}

function stand({ group, actor }: Turn): void {
  actor.give({ kind: 'tick' });
  // A replica that has been away learns the term at its first try.
  group.clock.after(secondTryMs, () => {
    if (actor.role === 'follower') actor.give({ kind: 'tick' });
  });
}

function write({ group, actor }: Turn): void {
  actor.give({ kind: 'propose', proposals: [{ id: group.clock.now, data: bytesOf('a command') }] });
}

function standAndDie(turn: Turn, entriesThrough: number): void {
  let confirmed = 0;
  turn.group.network.dropIf = ({ message }) => {
    if (message.kind === 'appendResponse' && message.matchIndex !== undefined) confirmed += 1;
    return (message.kind === 'appendRequest' || message.kind === 'heartbeatRequest') && confirmed >= entriesThrough;
  };
  stand(turn);
  restartAtRest(turn, turn.actor);
}

function losePower(turn: Turn, victims: readonly SimulatedReplica[], act: Action['act']): void {
  for (const victim of victims) {
    victim.disk.conditions = { syncMinMs: neverMs, syncMaxMs: neverMs };
    restartAtRest(turn, victim);
  }
  act(turn);
}

function powerFails(victims: readonly string[]): string {
  return `the power fails at ${victims.join(' and ')} before anything new is on disk there`;
}

function restartAtRest({ group }: Turn, victim: SimulatedReplica): void {
  group.clock.after(restMs, () => victim.crash());
  group.clock.after(1.5 * restMs, () => {
    victim.disk.conditions = workingDisk;
    victim.start();
  });
}
