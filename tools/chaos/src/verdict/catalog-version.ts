/**
 * A position in the catalog's history, ordered by epoch and then by sequence. A read has the version at which the
 * catalog served it, and a write has the version at which it was applied.
 */
export interface CatalogVersion {
  readonly epoch: number;
  readonly sequence: number;
}

/** Matches `<epoch>;<sequence>` in the response to an order, and `<epoch>.<sequence>` at the start of an entity tag. */
const versionPattern = /^"?(\d{1,15})[;.](\d{1,15})(?!\d)/;

/** Returns undefined if the text is missing or is not a valid version. */
export function parseVersion(text: string | undefined): CatalogVersion | undefined {
  const found = text === undefined ? null : versionPattern.exec(text);
  return found === null ? undefined : { epoch: Number(found[1]), sequence: Number(found[2]) };
}

export function isOlder(one: CatalogVersion, other: CatalogVersion): boolean {
  return one.epoch === other.epoch ? one.sequence < other.sequence : one.epoch < other.epoch;
}

/** The version in the form of an entity tag: `3.41`. */
export function versionText({ epoch, sequence }: CatalogVersion): string {
  return `${epoch}.${sequence}`;
}
