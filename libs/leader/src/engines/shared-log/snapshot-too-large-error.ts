/**
 * The state is larger than `maxSnapshotBytes`. Nothing was written, and the previous snapshot remains on the server.
 */
export class SnapshotTooLargeError extends Error {
  override readonly name = 'SnapshotTooLargeError';
  readonly code = 'SNAPSHOT_TOO_LARGE';
  readonly definite = true;

  constructor(
    readonly bytes: number,
    readonly maxSnapshotBytes: number,
  ) {
    super(
      `The state has ${bytes} bytes, but a snapshot is limited to ${maxSnapshotBytes}: store less in the state, or raise \`maxSnapshotBytes\`. Nothing was written. The log on the server grows until a snapshot fits.`,
    );
  }
}

/** @throws SnapshotTooLargeError if the state is larger than `maxSnapshotBytes`. */
export function rejectTooLarge({ length }: Uint8Array, maxSnapshotBytes: number): void {
  if (length > maxSnapshotBytes) throw new SnapshotTooLargeError(length, maxSnapshotBytes);
}
