import type { RecordedEvent } from '@toystore/contracts/recording';
import type { Recorder } from '@toystore/simulate/recording/recorder';

/** Details that recordings omit unless a lesson requests them. */
export type Detail = 'no-op entries' | 'replication';

/**
 * Runs the real code in a deterministic environment so small that all short schedules can be tried. A schedule is a
 * list of moves, each of which can be described to a student in one sentence.
 */
export interface SmallWorld<Move extends { readonly kind: string } = { readonly kind: string }> {
  /** The possible moves as plain JSON, simplest first. */
  readonly moves: readonly Move[];
  /** The longest schedule that the search tries. */
  readonly movesMax: number;
  play(moves: readonly Move[], recorder?: Recorder, detail?: Detail): Played | Promise<Played>;
  /** Removes the events that do not concern the lesson. It changes and adds none. */
  abridge?(events: readonly RecordedEvent[], detail?: Detail): readonly RecordedEvent[];
}

export type Played =
  /** A guarantee was violated. Merely deviating from a rule does not count. */
  | { readonly kind: 'broken' }
  /** No guarantee was violated. Of the schedules that end in the same `state`, the search extends only the first. */
  | { readonly kind: 'kept'; readonly state?: string }
  /** The last move could not be made. */
  | { readonly kind: 'impossible' };

export interface Shortest<Move> {
  readonly moves: readonly Move[];
  /** Schedules that were played, this one included. */
  readonly tried: number;
}

/** Searches breadth first, so no shorter schedule with these kinds of move violates a guarantee. */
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
