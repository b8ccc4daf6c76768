/** The placeholder that is stored in the snapshot's row when the state is stored in pieces. */
export interface SnapshotOutline {
  /** The common prefix of the names of the rows that store the snapshot's pieces. */
  readonly prefix: string;
  readonly bytes: number;
}

/** A serialized state starts with its format version. This one marks a placeholder. It is stored, so it cannot change. */
const version = '5 (in pieces: this release is too old for a state of this size)';
const beginning = `{"version":${JSON.stringify(version)},`;

export function encodeOutline(outline: SnapshotOutline): Uint8Array {
  return Buffer.from(JSON.stringify({ version, ...outline }));
}

/** Parses the placeholder of a snapshot that is stored in pieces. Returns undefined for an ordinary snapshot. */
export function outlineIn(state: Buffer): SnapshotOutline | undefined {
  if (state.toString('utf8', 0, beginning.length) !== beginning) return undefined;
  return JSON.parse(state.toString()) as SnapshotOutline;
}
