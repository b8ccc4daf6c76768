export type Properties = Readonly<Record<string, unknown>>;

/** A property of one observation that differs between the previous release and the current code. */
interface Difference {
  readonly where: Properties;
  readonly property: string;
  readonly before: Properties;
  readonly now: Properties;
  /** The same observation without a cache. Only generated applications have one. */
  readonly uncached: Properties | undefined;
}

/** The intended changes since the previous release, by description. Empty this list when that release is replaced. */
const changes: Readonly<Record<string, (difference: Difference) => boolean>> = {};

export function isIntended(difference: Difference): boolean {
  return Object.values(changes).some((covers) => covers(difference));
}
