import { Prng } from '@quorumkit/raft/testing';
import type { Direction, Fault, NetworkConditions } from '@quorumkit/raft/internal/testing';
import { shuffled, type PlannedFault } from './live-faults.js';

/** The state of the cluster when a fault is about to be injected. */
export interface GroupView {
  readonly nodes: readonly string[];
  /** The nodes that are neither paused nor dead. */
  readonly running: readonly string[];
  readonly leader: string | undefined;
  readonly isNetworkDegraded: boolean;
  isCut(from: string, to: string): boolean;
}

type Link = readonly [from: string, to: string];

/**
 * Picks victims for which the fault changes something: a running node, or a working link between two running nodes.
 *
 * @returns undefined if earlier faults have left no such victim.
 */
export function aimFault({ recipe, forMs, atLeader, seed }: PlannedFault, view: GroupView): Fault | undefined {
  const prng = new Prng(seed);
  const { nodes, leader } = view;
  const isLeader = (node: string): number => Number(node === leader);
  const victims = shuffled(prng, nodes)
    .filter((node) => view.running.includes(node))
    .sort((one, other) => (isLeader(other) - isLeader(one)) * (atLeader ? 1 : -1));
  // Followers rarely exchange messages, so the leader's links come first.
  const links = shuffled(
    prng,
    nodes.flatMap((from) => nodes.map((to): Link => [from, to])),
  )
    .filter(([from, to]) => from !== to && victims.includes(from) && victims.includes(to) && !view.isCut(from, to))
    .sort((one, other) => Number(other.some(isLeader)) - Number(one.some(isLeader)));
  const [victim] = victims;
  const [link] = links;
  if (victim === undefined) return undefined;

  const isolate = (direction: Direction): Fault | undefined => {
    const found = victims.find((node) =>
      links.some(([from, to]) => (direction !== 'in' && from === node) || (direction !== 'out' && to === node)),
    );
    return found === undefined ? undefined : { kind: 'isolate', victim: found, direction, forMs };
  };
  switch (recipe) {
    case 'pause':
      return { kind: 'pause', victim, forMs };
    case 'kill':
      return { kind: 'kill', victim, downMs: forMs };
    case 'quickRestart':
      return { kind: 'kill', victim, downMs: prng.integer(1, 10) };
    case 'killAll':
      return { kind: 'killAll', downMs: nodes.map(() => prng.integer(1, forMs)) };
    case 'isolate':
      return isolate('both');
    case 'isolateIncoming':
      return isolate('in');
    case 'isolateOutgoing':
      return isolate('out');
    case 'cut':
    case 'flap':
    case 'cutOneWay':
      return link && { kind: 'cut', from: link[0], to: link[1], oneWay: recipe === 'cutOneWay', forMs };
    case 'split': {
      const side = victims.slice(0, Math.floor(nodes.length / 2));
      const separates = links.some(([from, to]) => side.includes(from) !== side.includes(to));
      return separates ? { kind: 'split', side, forMs } : undefined;
    }
    case 'ring': {
      const opposite = (node: string): string | undefined =>
        nodes[(nodes.indexOf(node) + Math.floor(nodes.length / 2)) % nodes.length];
      return links.some(([from, to]) => opposite(from) === to) ? { kind: 'ring', forMs } : undefined;
    }
    case 'badNetwork':
    case 'badLink':
    case 'duplicatingNetwork':
    case 'duplicatingLink': {
      const conditions = recipe.startsWith('bad') ? lossy(prng) : duplicating(prng);
      // If the whole network is already degraded, degrade one link instead. The end of the earlier fault would end a
      // second network-wide fault too.
      if (recipe.endsWith('Network') && !view.isNetworkDegraded)
        return link && { kind: 'badNetwork', conditions, forMs };
      return link && { kind: 'badLink', from: link[0], to: link[1], conditions, forMs };
    }
  }
}

function lossy(prng: Prng): NetworkConditions {
  return { ...delayed(prng), loss: prng.integer(10, 40) / 100, duplication: 0 };
}

function duplicating(prng: Prng): NetworkConditions {
  return { ...delayed(prng), loss: 0, duplication: prng.integer(20, 50) / 100 };
}

function delayed(prng: Prng): Omit<NetworkConditions, 'loss' | 'duplication'> {
  const late = prng.chance(0.5) ? prng.integer(2, 10) / 100 : 0;
  return { delayMinMs: 0.1, delayMaxMs: prng.integer(20, 300), late, lateMs: prng.integer(500, 5000) };
}
