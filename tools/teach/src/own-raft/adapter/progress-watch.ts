import type { Message, RaftNode } from '../starter/raft-node.js';
import { entriesText, describePaperMessage } from './describe-paper-message.js';

type Named = readonly [id: string, node: RaftNode];

/** Remembers when a group last made progress, and what its nodes last sent, to explain where it got stuck. */
export class ProgressWatch {
  private readonly lastSent = new Map<string, string>();
  private readonly reached = new Map<string, string>();
  private lastProgress: { readonly atMs: number; readonly what: string } | undefined;

  sent(from: string, to: string, json: string): void {
    this.lastSent.set(`${from} → ${to}`, json);
  }

  observe(id: string, { log, commitIndex }: RaftNode, atMs: number): void {
    const what = `${id} had ${log.length} entries, ${commitIndex} of them committed`;
    if (this.reached.get(id) === what) return;
    this.reached.set(id, what);
    if (log.length > 0) this.lastProgress = { atMs, what };
  }

  /** @param nodes the nodes of the stuck Raft group whose logs or commit indexes should have advanced */
  explain(nodes: readonly Named[]): readonly string[] {
    const { lastProgress } = this;
    const byTerm = [...nodes].sort(([, one], [, other]) => other.currentTerm - one.currentTerm);
    const leader = byTerm.find(([, { role }]) => role === 'leader');
    return [
      lastProgress === undefined
        ? 'No entry was ever appended.'
        : `No log or commitIndex has changed since ${lastProgress.atMs.toFixed(0)} ms, when ${lastProgress.what}.`,
      ...nodes.map(
        ([id, { role, currentTerm, log, commitIndex }]) =>
          `${id} is ${role} in term ${currentTerm}, with log ${entriesText(log)} and commitIndex ${commitIndex}.`,
      ),
      ...(leader === undefined ? this.withoutLeader(byTerm) : this.withLeader(leader, nodes)),
    ];
  }

  private withoutLeader(byTerm: readonly Named[]): readonly string[] {
    const [id] = byTerm.find(([, { role }]) => role === 'candidate') ?? [];
    if (id === undefined) return ['Progress stopped before an election: no node is a candidate or the leader.'];
    const others = byTerm.map(([other]) => other).filter((other) => other !== id);
    return [`Progress stopped at the election: ${id} does not win. The last messages:`, ...this.between(id, others)];
  }

  private withLeader([id, leader]: Named, nodes: readonly Named[]): readonly string[] {
    const others = nodes.filter(([other]) => other !== id);
    const last = leader.log.length;
    const [lacking] = others.find(([, { log }]) => log[last - 1]?.term !== leader.log[last - 1]?.term) ?? [];
    const [uninformed] = others.find(([, { commitIndex }]) => commitIndex < leader.commitIndex) ?? [];
    const stuck = (where: string, peers: readonly string[]): readonly string[] => [
      `Progress stopped at ${where}. The last messages:`,
      ...this.between(id, peers),
    ];
    const all = others.map(([other]) => other);
    if (lacking !== undefined)
      return stuck(`replication: ${lacking} lacks entry ${last} of the leader ${id}`, [lacking]);
    if (leader.commitIndex < last)
      return stuck(`the commit: every node has entry ${last}, but ${id} does not commit it`, all);
    if (uninformed === undefined) return [`${id} is the leader now. Check whether leaders keep replacing each other.`];
    return stuck(`a follower: ${uninformed} does not raise its commitIndex`, [uninformed]);
  }

  private between(id: string, others: readonly string[]): readonly string[] {
    return others
      .flatMap((other) => [`${id} → ${other}`, `${other} → ${id}`])
      .map((link) => {
        const json = this.lastSent.get(link);
        return `  ${link}: ${json === undefined ? 'nothing' : describePaperMessage(JSON.parse(json) as Message).text}`;
      });
  }
}
