import type { SimulatedReplica } from '@quorumkit/raft/internal/testing';
import type { RaftClient } from './raft-client.js';
import { neverMs, type ThreeReplicas, workingDisk } from './three-replicas.js';

/** The context in which one step of a Raft lesson is executed. */
export interface Turn {
  readonly group: ThreeReplicas;
  readonly client: RaftClient;
  readonly actor: SimulatedReplica;
  /** The other replicas that are not partitioned. */
  readonly peers: readonly SimulatedReplica[];
  /** The value that the client writes, if this lesson step includes a write. */
  readonly command: string;
}

export interface Action {
  /** Whether the replica that performs this lesson step must believe that it is the leader (true) or must not. */
  readonly byLeader: boolean;
  /** The kind of request that the client sends in this lesson step. */
  readonly request?: 'write' | 'read';
  readonly describe: (turn: Turn) => string;
  readonly act: (turn: Turn) => void;
}

/** All effects of one lesson step (a move) have finished after this simulated time. */
export const restMs = 400;
const secondTryMs = 150;

const standsAndWrites = ({ actor, command }: Turn): string =>
  `${actor.id} starts an election, and the client writes ${command} there`;
const writes = ({ actor, command }: Turn): string => `the client writes ${command} at ${actor.id}`;

export const actions = {
  stand: { byLeader: false, describe: ({ actor }) => `${actor.id} starts an election`, act: stand },
  'stand once': {
    byLeader: false,
    describe: ({ actor }) => `${actor.id} starts an election`,
    act: ({ group, actor }) => group.startElection(actor),
  },
  read: {
    byLeader: true,
    request: 'read',
    describe: ({ actor }) => `the client reads x at ${actor.id}`,
    act: ({ client, actor }) => client.read(actor),
  },
  'two stand': {
    byLeader: false,
    describe: ({ actor, peers: [rival = actor] }) =>
      `${actor.id} and ${rival.id} start elections concurrently, and cannot reach each other`,
    act: ({ group, actor, peers: [rival = actor] }) => {
      group.network.cut(actor.id, rival.id);
      for (const candidate of [actor, rival]) group.startElection(candidate);
    },
  },
  'stand and write': { byLeader: false, request: 'write', describe: standsAndWrites, act: standAndWrite },
  'stand and write alone': {
    byLeader: false,
    request: 'write',
    describe: (turn) => `${standsAndWrites(turn)}, but every AppendEntries is lost`,
    act: standAndWriteAlone,
  },
  'stand, write and crash': {
    byLeader: false,
    request: 'write',
    describe: (turn) => `${standsAndWrites(turn)}, but ${turn.actor.id} crashes before it replicates the write`,
    act: (turn) => {
      standAndWriteAlone(turn);
      restartAtRest(turn, turn.actor);
    },
  },
  'stand, write, commit notice lost': {
    byLeader: false,
    request: 'write',
    describe: (turn) => `${standsAndWrites(turn)}, but no follower learns that it is committed`,
    act: (turn) => {
      turn.group.network.dropIf = ({ message }) => message.kind === 'heartbeatRequest';
      standAndWrite(turn);
    },
  },
  'stand, copy old entries and crash': {
    byLeader: false,
    describe: ({ actor }) =>
      `${actor.id} starts an election, replicates only its entries of earlier terms, and crashes`,
    act: electAndReplicateOldEntries,
  },
  'stand and read': {
    byLeader: false,
    request: 'read',
    describe: ({ actor }) => `${actor.id} starts an election, and the client reads x there as soon as it leads`,
    act: (turn) => onceElected(turn, () => turn.client.read(turn.actor)),
  },
  'stand, voters lose power': {
    byLeader: false,
    describe: ({ actor, peers }) => `${actor.id} starts an election, and ${powerFails(peers)}`,
    act: (turn) => losePower(turn, turn.peers, stand),
  },
  'write, followers lose power': {
    byLeader: true,
    request: 'write',
    describe: (turn) => `${writes(turn)}, and ${powerFails(turn.peers)}`,
    act: (turn) => losePower(turn, turn.peers, write),
  },
  'write, leader loses power': {
    byLeader: true,
    request: 'write',
    describe: (turn) => `${writes(turn)}, and ${powerFails([turn.actor])}`,
    act: (turn) => losePower(turn, [turn.actor], write),
  },
} satisfies Record<string, Action>;

function stand({ group, actor, peers }: Turn): void {
  // A replica that was partitioned may first campaign in a term in which the others have already voted, so it tries a
  // second time.
  const isBehind = peers.some(({ status }) => status.term > actor.status.term);
  group.startElection(actor);
  group.clock.after(secondTryMs, () => {
    if (isBehind && actor.role !== 'leader' && group.harm === undefined) group.startElection(actor);
  });
}

function write({ client, actor, command }: Turn): void {
  client.write(actor, command);
}

function onceElected(turn: Turn, request: (turn: Turn) => void): void {
  const { group, actor } = turn;
  const untilMs = group.clock.now + restMs / 2;
  stand(turn);
  while (actor.role !== 'leader' && group.clock.step(untilMs));
  if (actor.role === 'leader' && group.harm === undefined) request(turn);
}

function standAndWrite(turn: Turn): void {
  onceElected(turn, write);
}

function standAndWriteAlone(turn: Turn): void {
  turn.group.network.dropIf = ({ message }) => message.kind === 'appendRequest';
  standAndWrite(turn);
}

/**
 * Figure 8 (c) of the Raft paper: the actor is elected, and replicates only entries of earlier terms. A request that
 * the follower rejects is still delivered, so that the leader backtracks.
 */
function electAndReplicateOldEntries(turn: Turn): void {
  const { group, actor } = turn;
  group.network.dropIf = ({ to, message }) => {
    if (message.kind !== 'appendRequest') return message.kind === 'heartbeatRequest';
    const { prevLogIndex, prevLogTerm, entries } = message;
    const matches = prevLogIndex === 0 || group.replica(to).termAt(prevLogIndex) === prevLogTerm;
    return matches && entries.some(({ term }) => term === message.term);
  };
  stand(turn);
  restartAtRest(turn, actor);
}

function losePower(turn: Turn, victims: readonly SimulatedReplica[], act: Action['act']): void {
  for (const victim of victims) {
    victim.disk.conditions = { syncMinMs: neverMs, syncMaxMs: neverMs };
    restartAtRest(turn, victim);
  }
  act(turn);
}

function powerFails(victims: readonly SimulatedReplica[]): string {
  return `the power fails at ${victims.map(({ id }) => id).join(' and ')} before anything new is on disk there`;
}

function restartAtRest({ group }: Turn, victim: SimulatedReplica): void {
  group.clock.after(restMs, () => victim.crash());
  group.clock.after(1.5 * restMs, () => {
    victim.disk.conditions = workingDisk;
    victim.start();
  });
}
