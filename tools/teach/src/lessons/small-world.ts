import type { RecordedEvent } from '@toystore/contracts/recording';
import type { Recorder } from '@toystore/simulate/recording/recorder';

/** What most lessons omit from their recordings, and a lesson can ask for. */
export type Detail = 'no-op entries' | 'replication';

/**
 * The real code in a world so small that all short schedules can be tried. A schedule is a list of moves, and a move
 * is one sentence for a student. Nothing is left to chance.
 */
export interface SmallWorld<Move extends { readonly kind: string } = { readonly kind: string }> {
  /** Plain JSON, the simplest first. */
  readonly moves: readonly Move[];
  /** Where a search gives up. */
  readonly movesMax: number;
  play(moves: readonly Move[], recorder?: Recorder, detail?: Detail): Played | Promise<Played>;
  /** Removes the events that do not concern the lesson. It changes and adds none. */
  abridge?(events: readonly RecordedEvent[], detail?: Detail): readonly RecordedEvent[];
}

export type Played =
  /** Harm was done: not a mere departure from a rule, but what the rule is there to prevent. */
  | { readonly kind: 'broken' }
  /** Of schedules that end in the same `state`, a search continues only the first. */
  | { readonly kind: 'kept'; readonly state?: string }
  /** The last move could not be made. */
  | { readonly kind: 'impossible' };

export interface Shortest<Move> {
  readonly moves: readonly Move[];
  /** Schedules that were played, this one included. */
  readonly tried: number;
}

/** Breadth first, so no schedule of fewer moves of these kinds does harm. */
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
