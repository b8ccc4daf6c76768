import type { Group } from './group.js';
import { electionTimeoutMs, tickMs } from './machine.js';
import { hasLogOf } from './moves.js';
import type { Scenario } from './scenario.js';

/**
 * Within this multiple of `electionTimeoutMs`, a majority must elect a leader and commit a command on all its nodes.
 */
const timeoutsMax = 20;
/** How often the scenario is repeated, each time with different random election timeouts. */
const rounds = 5;

/** Runs a partitioned group, in which a node reaches only the nodes on its own side. A message takes one tick. */
function run(group: Group, sides: readonly (readonly string[])[], untilMs: number, isDone: () => boolean): boolean {
  while (group.elapsedMs < untilMs && !isDone()) {
    group.elapsedMs += tickMs;
    for (const sent of group.takeAll())
      if (sides.some((side) => side.includes(sent.from) && side.includes(sent.to))) group.deliver(sent, 0);
    for (const id of sides.flat()) group.machine(id).tick();
  }
  return isDone();
}

/**
 * Requires that `nodes` commit a new command, and returns their leader.
 *
 * @param others nodes that also run, but are partitioned from `nodes`
 */
function expectProgress(
  group: Group,
  nodes: readonly string[],
  others: readonly string[],
  circumstance: string,
): string {
  const untilMs = group.elapsedMs + timeoutsMax * electionTimeoutMs;
  let proposal: { readonly leader: string; readonly term: number; readonly index: number } | undefined;
  const isCommitted = (): boolean => {
    const term = Math.max(...nodes.map((id) => group.node(id).currentTerm));
    const leader = nodes.find((id) => group.node(id).role === 'leader' && group.node(id).currentTerm === term);
    if (leader === undefined) return false;
    if (proposal?.term !== term) proposal = { leader, term, index: group.propose(leader) };
    const { index } = proposal;
    return nodes.every((id) => group.node(id).commitIndex >= index && hasLogOf(group, id, leader));
  };
  group.note(`${circumstance}.`);
  if (run(group, [nodes, others], untilMs, isCommitted) && proposal !== undefined) return proposal.leader;
  const stuck = `${circumstance}. After ${timeoutsMax} election timeouts, ${nodes.join(', ')} have not all committed a new command.`;
  return group.fail([stuck, ...group.progress.explain(nodes.map((id) => [id, group.node(id)]))].join('\n'));
}

function outage(size: number, victims: 'followers' | 'leader', fault: 'down' | 'partitioned'): Scenario {
  const count = (size - 1) / 2;
  const who =
    victims === 'leader'
      ? `the leader${count > 1 ? ' and a follower' : ''}`
      : count > 1
        ? 'two followers'
        : 'a follower';
  return {
    name: `${victims}-${fault}-of-${size}`,
    promise: 'Progress With a Majority',
    rule: `With ${who} of ${size} nodes ${fault} for good, the others commit a command within ${timeoutsMax} election timeouts (§2).`,
    run(group) {
      for (let round = 0; round < rounds; round++) {
        group.startEmpty(size);
        const leader = expectProgress(group, group.ids, [], 'All nodes start at the same moment');
        const followers = group.ids.filter((id) => id !== leader);
        const lost = (victims === 'leader' ? [leader, ...followers] : followers).slice(0, count);
        const rest = group.ids.filter((id) => !lost.includes(id));
        // The old leader's entries reach no majority, and must be replaced when it returns.
        if (victims === 'leader') for (const _command of [1, 2, 3]) group.propose(leader);
        for (const sent of group.takeAll()) if (fault === 'down' && sent.to === rest[0]) group.deliver(sent, 0);
        const circumstance = `${lost.join(' and ')} ${count > 1 ? 'are' : 'is'} ${fault}`;
        for (const _command of [1, 2]) expectProgress(group, rest, fault === 'down' ? [] : lost, circumstance);
        if (fault === 'down') for (const id of lost) group.restart(id);
        expectProgress(group, group.ids, [], `${lost.join(' and ')} can be reached again`);
      }
    },
  };
}

export const progress: readonly Scenario[] = [3, 5].flatMap((size) =>
  (['followers', 'leader'] as const).flatMap((victims) => [
    outage(size, victims, 'down'),
    outage(size, victims, 'partitioned'),
  ]),
);
