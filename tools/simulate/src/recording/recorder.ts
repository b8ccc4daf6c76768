import {
  type Happening,
  nodesOf,
  type RecordedEvent,
  type RecordedNode,
  type Recording,
  type RecordingHeader,
  recordingLimits,
} from '@toystore/demo/recording';

type Of<Kind extends Happening['kind']> = Omit<Extract<Happening, { kind: Kind }>, 'kind'>;

export type MessageDescription = Pick<Of<'message'>, 'topic' | 'isAnswer' | 'text' | 'label'>;

export interface ReplicaSnapshot {
  readonly role: string;
  readonly term: number;
  readonly votedFor?: string | undefined;
}

const eventsMax = recordingLimits.eventsMax - 10;
/** How many of a node's latest log entries the recording player shows. */
const entriesShownMax = 12;

/**
 * Collects the events of one run. The simulation reports messages, and the recorder polls all other state and records
 * only changes. It uses no randomness and no timers, so recording does not change the course of the run.
 */
export class Recorder {
  /** Returns the simulated time in ms. */
  now: () => number = () => 0;
  private isBroken = false;
  private events: RecordedEvent[] = [];
  private readonly nodes = new Map<string, RecordedNode>();
  private readonly seen = new Map<string, Map<string, unknown>>();
  private readonly logs = new Map<string, Map<number, number>>();
  private readonly polls: (() => void)[] = [];

  get isEmpty(): boolean {
    return this.events.length === 0;
  }

  /**
   * Declares nodes. The diagram shows their lanes in the order of declaration. An undeclared node counts as a replica.
   */
  declare(kind: RecordedNode['kind'], names: readonly string[]): void {
    for (const name of names) this.nodes.getOrInsert(name, { name, kind });
  }

  /** Registers a callback that reports state. It is called before each message and after each simulation step. */
  watch(poll: () => void): void {
    this.polls.push(poll);
  }

  look(): void {
    for (const poll of this.polls) poll();
  }

  add<H extends Happening>(happening: H, atMs = this.now()): H & { atMs: number } {
    const event = { atMs, ...happening };
    if (this.events.length >= eventsMax) {
      // The recording is full. If an invariant was already violated, drop new events to keep those that led up to it.
      if (this.isBroken) return event;
      const leftOutMs = this.forgetDetails(eventsMax / 2);
      this.add(
        { kind: 'note', text: 'The run is long, so only faults and leader changes are kept before this point.' },
        leftOutMs,
      );
    }
    this.declare('replica', nodesOf(happening));
    this.events.push(event);
    return event;
  }

  note(text: string, node?: string): void {
    this.add({ kind: 'note', text, ...(node === undefined ? {} : { node }) });
  }

  /** @returns a function to call when the message arrives. A second call records a duplicate. */
  send(from: string, to: string, description: MessageDescription): () => void {
    this.look();
    const sentMs = this.now();
    const message = this.add({ kind: 'message' as const, from, to, ...description, heardMs: null as number | null });
    return () => {
      if (message.heardMs === null) message.heardMs = this.now();
      else this.add({ ...message, text: `${description.text} (a copy)`, heardMs: this.now() }, sentMs);
    };
  }

  /** Whether `value` differs from the last one passed for the node's property `what` (initially, from `atFirst`). */
  hasChanged(node: string, what: string, value: unknown, atFirst?: unknown): boolean {
    const seen = this.seen.getOrInsert(node, new Map());
    const before = seen.has(what) ? seen.get(what) : atFirst;
    seen.set(what, value);
    return value !== before;
  }

  process(node: string, state: Of<'process'>['state']): void {
    if (!this.hasChanged(node, 'process', state, 'running')) return;
    if (state === 'dead') this.seen.set(node, new Map([['process', state]]));
    this.add({ kind: 'process', node, state });
  }

  role(node: string, { role, term, votedFor }: ReplicaSnapshot): void {
    if (this.hasChanged(node, 'role', `${role} ${term}`)) {
      this.add({ kind: 'role', node, role: role === 'preCandidate' ? 'pre-candidate' : role, term });
    }
    if (this.hasChanged(node, 'vote', `${votedFor} ${term}`) && votedFor !== undefined) {
      this.add({ kind: 'vote', node, candidate: votedFor, term });
    }
  }

  commit(node: string, index: number): void {
    if (this.hasChanged(node, 'commit', index, 0)) this.add({ kind: 'commit', node, index });
  }

  /** Records that the log ends with entries of these terms, starting at index `first`. */
  log(node: string, first: number, terms: readonly number[]): void {
    const known = this.logs.get(node) ?? new Map<number, number>();
    let same = 0;
    while (same < terms.length && known.get(first + same) === terms[same]) same += 1;
    const index = first + same;
    if (same === terms.length && !known.has(index)) return;
    for (let dropped = index; known.delete(dropped);) dropped += 1;
    for (const [offset, term] of terms.entries()) known.set(first + offset, term);
    this.logs.set(node, known);
    this.add({ kind: 'entries', node, index, terms: terms.slice(same) });
  }

  value(value: Of<'value'>): void {
    const { node, topic, key } = value;
    if (this.hasChanged(node, `${topic} ${key}`, value.value, null)) this.add({ kind: 'value', ...value });
  }

  links<Name extends string>(names: readonly Name[], isCut: (from: Name, to: Name) => boolean): void {
    const changeOf = (from: Name, to: Name): 'cut' | 'mend' | undefined => {
      const kind = isCut(from, to) ? 'cut' : 'mend';
      return this.hasChanged(`links of ${from}`, to, kind, 'mend') ? kind : undefined;
    };
    for (const [offset, from] of names.entries()) {
      for (const to of names.slice(offset + 1)) {
        const [there, back] = [changeOf(from, to), changeOf(to, from)];
        if (there !== undefined) this.add({ kind: there, from, to, oneWay: there !== back });
        if (back !== undefined && back !== there) this.add({ kind: back, from: to, to: from, oneWay: true });
      }
    }
  }

  /** Records only the first violation, because later ones may be its consequences. */
  broken(promise: string, text: string, atMs = this.now()): void {
    if (this.isBroken) return;
    this.look();
    this.add({ kind: 'broken', promise, text }, atMs);
    this.isBroken = true;
  }

  /**
   * Drops the first `count` events, except for faults, elections and those that still describe a node's state.
   * @returns the time of the last of the `count` events
   */
  forgetDetails(count = this.events.length): number {
    const past = this.events.slice(0, count);
    const latest = new Map(past.map((event) => [stateOf(event), event]));
    latest.delete(undefined);
    const retained = new Set([...latest.values(), ...past.filter(isMilestone).slice(-eventsMax / 10)]);
    this.events = [...past.filter((event) => retained.has(event)), ...this.events.slice(count)];
    return past.at(-1)?.atMs ?? 0;
  }

  finish(header: Omit<RecordingHeader, 'nodes'>, ending?: string): Recording {
    const events = [...this.events].sort((one, other) => one.atMs - other.atMs);
    const text =
      ending ?? (this.isBroken ? 'The run ends with a violated guarantee.' : 'The run ends. Every guarantee held.');
    return { ...header, nodes: [...this.nodes.values()], events: [...events, { atMs: this.now(), kind: 'end', text }] };
  }
}

/** Returns a key for the node state that an event overwrites (such as a role or a commit index), if there is any. */
function stateOf(event: RecordedEvent): string | undefined {
  if (event.kind === 'role' || event.kind === 'commit') return `${event.node} ${event.kind}`;
  if (event.kind === 'entries') return `${event.node} ${event.index % entriesShownMax}`;
  return event.kind === 'value' && event.topic !== 'order' ? `${event.node} ${event.topic} ${event.key}` : undefined;
}

function isMilestone(event: RecordedEvent): boolean {
  return event.kind === 'role' ? event.role === 'leader' : ['process', 'cut', 'mend', 'broken'].includes(event.kind);
}
