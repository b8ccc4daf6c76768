/** The time series that the shoppers observed during a run. Timestamps are in ms since the Unix epoch. */
export interface RunCourse {
  readonly startedAtMs: number;
  readonly sliceMs: number;
  /** Consecutive intervals of `sliceMs` each, beginning at `startedAtMs`. */
  readonly slices: readonly CourseSlice[];
  /** The longest intervals between two consecutive acknowledged orders, in chronological order. */
  readonly pauses: readonly Pause[];
}

export interface CourseSlice {
  readonly queries: number;
  readonly orders: number;
  readonly slowestQueryMs: number;
  readonly slowestOrderMs: number;
}

export interface Pause {
  readonly fromMs: number;
  readonly toMs: number;
}

const firstSliceMs = 100;
const slicesMax = 120;
const pausesMax = 40;
const nothing: CourseSlice = { queries: 0, orders: 0, slowestQueryMs: 0, slowestOrderMs: 0 };

/** Records a `RunCourse` in constant memory, by merging adjacent slices as the run gets longer. */
export class CourseRecorder {
  private slices: CourseSlice[] = [];
  private sliceMs = firstSliceMs;
  private readonly pauses: Pause[] = [];
  private lastOrderAtMs: number | undefined;

  constructor(private readonly startedAtMs: number) {}

  queried(atMs: number, latencyMs: number): void {
    this.add(atMs, { ...nothing, queries: 1, slowestQueryMs: latencyMs });
  }

  /** Records an acknowledged order. */
  placed(atMs: number, latencyMs: number): void {
    this.add(atMs, { ...nothing, orders: 1, slowestOrderMs: latencyMs });
    if (this.lastOrderAtMs !== undefined) this.keepIfLong({ fromMs: this.lastOrderAtMs, toMs: atMs });
    this.lastOrderAtMs = atMs;
  }

  course(): RunCourse {
    return {
      startedAtMs: Math.round(this.startedAtMs),
      sliceMs: this.sliceMs,
      slices: this.slices.map(({ queries, orders, slowestQueryMs, slowestOrderMs }) => ({
        queries,
        orders,
        slowestQueryMs: Math.round(slowestQueryMs * 10) / 10,
        slowestOrderMs: Math.round(slowestOrderMs * 10) / 10,
      })),
      pauses: this.pauses
        .map(({ fromMs, toMs }) => ({ fromMs: Math.round(fromMs), toMs: Math.round(toMs) }))
        .sort((one, other) => one.fromMs - other.fromMs),
    };
  }

  private add(atMs: number, seen: CourseSlice): void {
    let at = this.sliceAt(atMs);
    while (at >= slicesMax) {
      this.slices = this.slices.flatMap((slice, index) =>
        index % 2 === 0 ? [together(slice, this.slices[index + 1] ?? nothing)] : [],
      );
      this.sliceMs *= 2;
      at = this.sliceAt(atMs);
    }
    while (this.slices.length <= at) this.slices.push(nothing);
    this.slices[at] = together(this.slices[at] ?? nothing, seen);
  }

  private sliceAt(atMs: number): number {
    return Math.max(0, Math.floor((atMs - this.startedAtMs) / this.sliceMs));
  }

  /** Keeps the `pausesMax` longest pauses, sorted from longest to shortest. */
  private keepIfLong(pause: Pause): void {
    const place = this.pauses.findIndex((kept) => lengthOf(kept) < lengthOf(pause));
    if (place === -1) this.pauses.push(pause);
    else this.pauses.splice(place, 0, pause);
    this.pauses.length = Math.min(this.pauses.length, pausesMax);
  }
}

export function lengthOf({ fromMs, toMs }: Pause): number {
  return toMs - fromMs;
}

function together(one: CourseSlice, other: CourseSlice): CourseSlice {
  return {
    queries: one.queries + other.queries,
    orders: one.orders + other.orders,
    slowestQueryMs: Math.max(one.slowestQueryMs, other.slowestQueryMs),
    slowestOrderMs: Math.max(one.slowestOrderMs, other.slowestOrderMs),
  };
}
