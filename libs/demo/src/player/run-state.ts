import type { RecordedNode } from '../recording/index.js';
import type { Message, PlayedEvent } from './timeline.js';

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  /** The entry's command, if the recording has it. */
  readonly value?: string | undefined;
}

/** An entry, and the term of the leader that committed it first. */
export interface CommittedEntry extends LogEntry {
  readonly inTerm: number;
}

export class NodeState {
  process: 'running' | 'paused' | 'dead' = 'running';
  role: string | undefined;
  term: number | undefined;
  vote: { readonly candidate: string; readonly term: number } | undefined;
  commitIndex = 0;
  /** The node's log. It may have gaps, for example after a snapshot. */
  readonly entries: LogEntry[] = [];
  /** The messages that a client node has sent and received. */
  readonly messages: Message[] = [];
  /** The node's key-value pairs, with the most recently written last. */
  readonly values = {
    cache: new Map<string, string>(),
    stock: new Map<string, string>(),
    order: new Map<string, string>(),
  };
  /** The nodes that this node's messages cannot reach. */
  readonly cutFrom = new Set<string>();
}

/** The state of a recorded simulation after some events. To step back, the player replays into a new instance. */
export class RunState {
  /**
   * The first entry that a leader committed at each index. Entries stay in this map after crashes and after logs are
   * overwritten.
   */
  readonly onceCommitted = new Map<number, CommittedEntry>();
  isBroken = false;
  private readonly nodes = new Map<string, NodeState>();
  private readonly kinds: ReadonlyMap<string, RecordedNode['kind']>;

  constructor(declared: readonly RecordedNode[] = []) {
    this.kinds = new Map(declared.map(({ name, kind }) => [name, kind]));
  }

  of(name: string): NodeState {
    const node = this.nodes.get(name) ?? new NodeState();
    this.nodes.set(name, node);
    return node;
  }

  apply(event: PlayedEvent): void {
    if (event.kind === 'cut' || event.kind === 'mend') {
      const change = event.kind === 'cut' ? 'add' : 'delete';
      this.of(event.from).cutFrom[change](event.to);
      if (!event.oneWay) this.of(event.to).cutFrom[change](event.from);
    } else if (event.kind === 'message') {
      const ends = event.heardMs === null ? [event.from] : [event.from, event.to];
      for (const name of ends) if (this.kinds.get(name) === 'client') this.of(name).messages.push(event);
    } else if (event.kind === 'broken') this.isBroken = true;
    else if ('node' in event && event.node !== undefined) {
      // Ignore the catalog's commits: it has a log of its own, whose indexes are unrelated to those of the replicas.
      if (event.kind === 'commit' && this.kinds.get(event.node) === 'replica')
        this.markCommitted(this.of(event.node), event.index);
      applyTo(this.of(event.node), event);
    }
  }

  /** Ignores followers' commits: a recording may show a follower's on-disk log, which lags its commit index. */
  private markCommitted({ role, term: inTerm, entries }: NodeState, commitIndex: number): void {
    if (role !== 'leader' || inTerm === undefined) return;
    const known = entries.findLastIndex(({ index }) => index <= commitIndex && this.onceCommitted.has(index));
    for (const entry of entries.slice(known + 1)) {
      if (entry.index <= commitIndex) this.onceCommitted.set(entry.index, { ...entry, inTerm });
    }
  }
}

function applyTo(node: NodeState, event: PlayedEvent): void {
  switch (event.kind) {
    case 'role':
      node.role = event.role;
      node.term = event.term;
      if (node.vote?.term !== event.term) node.vote = undefined;
      return;
    case 'vote':
      node.vote = event;
      return;
    case 'entries':
      while ((node.entries.at(-1)?.index ?? -1) >= event.index) node.entries.pop();
      event.terms.forEach((term, offset) =>
        node.entries.push({ index: event.index + offset, term, value: event.values?.[offset] }),
      );
      return;
    case 'commit':
      node.commitIndex = event.index;
      return;
    case 'value':
      node.values[event.topic].delete(event.key);
      if (event.value !== null) node.values[event.topic].set(event.key, event.value);
      return;
    case 'process':
      node.process = event.state;
      if (event.state !== 'dead') return;
      // A crash loses the state in memory. Later events of the recording restore what the node reads from its disk.
      node.role = node.term = node.vote = undefined;
      node.commitIndex = 0;
      node.values.cache.clear();
  }
}
