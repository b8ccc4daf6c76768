import type { PlayedEvent } from './timeline.js';

/** One node after some events. */
export class NodeState {
  process: 'running' | 'paused' | 'dead' = 'running';
  role: string | undefined;
  term: number | undefined;
  vote: { readonly candidate: string; readonly term: number } | undefined;
  commitIndex = 0;
  /** May have gaps, as after a snapshot. */
  readonly entries: { readonly index: number; readonly term: number }[] = [];
  /** The latest last. */
  readonly values = {
    cache: new Map<string, string>(),
    stock: new Map<string, string>(),
    order: new Map<string, string>(),
  };
  /** Whom its messages do not reach. */
  readonly cutFrom = new Set<string>();
}

/** A run after some events. Going backwards is applying fewer of them to a new one. */
export class RunState {
  private readonly nodes = new Map<string, NodeState>();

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
    } else if ('node' in event && event.node !== undefined) applyTo(this.of(event.node), event);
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
      event.terms.forEach((term, offset) => node.entries.push({ index: event.index + offset, term }));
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
      // What was in memory is gone. The recording tells anew what the node finds on its disk.
      node.role = node.term = node.vote = undefined;
      node.commitIndex = 0;
      node.values.cache.clear();
  }
}
