/*
 * A new field of a snapshot is optional, because stored snapshots lack it. The compiler would therefore accept an
 * encoder that never writes the field, and a decoder that never reads it. The two checks below reject both.
 */

/**
 * `Contents`, plus a required property for each of its fields that `Written` lacks. A field that is written only under
 * a condition counts as written.
 *
 * @example
 * return written satisfies WithEveryField<Contents, typeof written>;
 */
export type WithEveryField<Contents, Written> = Contents & Record<Exclude<keyof Contents, keyof Written>, unknown>;

/**
 * Compiles only if a destructuring has named every field of its type. It checks nothing at run time, because a snapshot
 * of a later release may have fields that this one must ignore.
 *
 * @example
 * const { count, blocks, ...unread } = contents;
 * noFieldLeft(unread);
 */
export function noFieldLeft(_unread: Record<string, never>): void {
  // The type of the parameter is the check.
}
