import type { RecordedEvent } from '@toystore/demo/recording';
import type { Recorder } from '@toystore/simulate/recording/recorder';

/** Kinds of Raft events that are left out of a recorded simulation unless the lesson asks to show them. */
export type Detail = 'no-op entries' | 'replication';

/**
 * Runs the real code in a deterministic environment so small that all short schedules can be tried. A schedule is a
 * list of moves, each of which can be described to a student in one sentence.
 */
export interface SmallWorld<Move extends { readonly kind: string } = { readonly kind: string }> {
  /** The actions that the simulation can take at each step, as plain JSON, simplest first. */
  readonly moves: readonly Move[];
  /** The maximum length of the move sequences that the search for a violation tries. */
  readonly movesMax: number;
  play(moves: readonly Move[], recorder?: Recorder, detail?: Detail): Played | Promise<Played>;
  /** Removes the recorded events that do not concern the lesson. It never changes or adds an event. */
  abridge?(events: readonly RecordedEvent[], detail?: Detail): readonly RecordedEvent[];
}

export type Played =
  /** The run violated a guarantee of the algorithm. Skipping a protocol rule without harm does not count. */
  | { readonly kind: 'broken' }
  /**
   * No guarantee was violated. If several move sequences reach the same `state`, only the first is explored further.
   */
  | { readonly kind: 'kept'; readonly state?: string }
  /** The last action of the sequence is not possible in the state that the earlier actions produced. */
  | { readonly kind: 'impossible' };

export interface Shortest<Move> {
  readonly moves: readonly Move[];
  /** The number of move sequences that the search tried, including the one that it returns in `moves`. */
  readonly tried: number;
}

/** Searches breadth first for the shortest sequence of simulated actions of these kinds that violates a guarantee. */
export async function findShortest<Move extends { readonly kind: string }>(
  world: SmallWorld<Move>,
  kinds: readonly string[],
): Promise<Shortest<Move> | undefined> {
  const choices = world.moves.filter(({ kind }) => kinds.includes(kind));
  const queue: (readonly Move[])[] = [[]];
  const reached = new Set<string>();
  for (const [offset, moves] of queue.entries()) {
    const played = await world.play(moves);
    if (played.kind === 'broken') return { moves, tried: offset + 1 };
    if (played.kind === 'impossible' || moves.length === world.movesMax) continue;
    const state = played.state ?? JSON.stringify(moves);
    if (!reached.has(state)) queue.push(...choices.map((move) => [...moves, move]));
    reached.add(state);
  }
  return undefined;
}
