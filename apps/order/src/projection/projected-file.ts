/** What must be done so that a file that is derived from the log contains the next expected bytes. */
export type ProjectionStep =
  /** The file already contains these bytes. */
  | { readonly kind: 'present' }
  /**
   * Write `bytes` at `position`. If `truncateFirst` is set, the file has wrong content from there on and must be truncated
   * first.
   */
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Buffer; readonly truncateFirst: boolean };

/**
 * Decides what to write to a file whose whole content is derived from the applied log. After a restart, the existing
 * file is compared byte by byte while the log is applied again. The matching prefix is kept. Everything from the first
 * difference on (a torn row, a lost block, rows of another log) is rewritten. The file is therefore always correct up
 * to `verifiedBytes`, without an fsync for each row.
 */
export class ProjectedFile {
  private comparing: boolean;

  /**
   * @param foundBytes the length of the file at startup
   * @param position the offset up to which the file is known to be correct
   */
  constructor(
    private readonly foundBytes: number,
    private position = 0,
  ) {
    this.comparing = position < foundBytes;
  }

  /** The number of bytes at the start of the file that are known to be correct. */
  get verifiedBytes(): number {
    return this.position;
  }

  /** Whether the file still has content after `verifiedBytes` that must be compared with the expected bytes. */
  get isComparing(): boolean {
    return this.comparing;
  }

  /**
   * Decides whether `bytes`, which belong next in the file, are already there or must be written.
   * @param found the file's content at the current position; as long as `bytes`, or shorter if the file ends earlier
   */
  follow(bytes: Buffer, found: Buffer): ProjectionStep {
    const position = this.position;
    this.position += bytes.length;
    if (!this.comparing) return { kind: 'write', position, bytes, truncateFirst: false };
    const agrees = found.equals(bytes);
    this.comparing = agrees && this.foundBytes > this.position;
    return agrees ? { kind: 'present' } : { kind: 'write', position, bytes, truncateFirst: this.foundBytes > position };
  }
}
