import { join } from 'node:path';
import { isPartName } from './part-name.js';
import type { SnapshotRef } from './format/snapshot-ref.js';

export class LogFiles {
  constructor(
    readonly folder: string,
    readonly group: string,
  ) {}

  /**
   * Returns the temporary name under which a file is written. A crash can leave such files behind, and the next start
   * removes them.
   */
  static temporary(path: string): string {
    return `${path}.tmp`;
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  segment(number: number): string {
    return this.path(`${this.group}.${String(number).padStart(8, '0')}.wal`);
  }

  /** Returns the path of a snapshot file. The name includes the checksum, so a name always refers to the same bytes. */
  snapshot({ index, term, checksum }: SnapshotRef): string {
    const sum = checksum.toString(16).padStart(8, '0');
    return this.path(`${this.group}.${index}-${term}-${sum}.snapshot`);
  }

  /** Returns the path of a block of data that snapshots refer to but that is stored separately. See `PartFiles`. */
  part(name: string): string {
    return this.path(`${this.group}.${name}.part`);
  }

  acknowledged(): string {
    return this.path(`${this.group}.acknowledged`);
  }

  /**
   * Returns the path of the marker file which records that the log in this folder is damaged and is being replaced by a
   * new one.
   */
  setAside(): string {
    return this.path(`${this.group}.set-aside`);
  }

  /** Returns the path of the file that records to which member and group the folder belongs. See `IdentityFile`. */
  identity(): string {
    return this.path(`${this.group}.identity`);
  }

  /** Whether the file belongs to the log, including temporary files that a crash left behind. */
  isLogFile(name: string): boolean {
    const isNote = this.path(name) === this.acknowledged();
    const isWhole = this.isSnapshot(name) || this.isPart(name) || this.segmentNumber(name) !== undefined;
    return isNote || this.isTemporary(name) || isWhole;
  }

  /** Returns the segment number in a file name, or undefined if the file is not a segment. */
  segmentNumber(name: string): number | undefined {
    const digits = this.#between(name, '.wal');
    return digits !== undefined && /^\d{8,}$/.test(digits) ? Number(digits) : undefined;
  }

  isSnapshot(name: string): boolean {
    return /^\d+-\d+-[0-9a-f]{8}$/.test(this.#between(name, '.snapshot') ?? '');
  }

  isPart(name: string): boolean {
    return isPartName(this.#between(name, '.part') ?? '');
  }

  /**
   * Whether the file is a temporary file of the log. Temporary lock files are excluded, because they may belong to a
   * process that is currently trying to acquire the lock.
   */
  isTemporary(name: string): boolean {
    const inner = this.#between(name, '.tmp');
    return inner !== undefined && !inner.startsWith('lock-');
  }

  #between(name: string, suffix: string): string | undefined {
    const prefix = `${this.group}.`;
    const fits = name.startsWith(prefix) && name.endsWith(suffix) && name.length > prefix.length + suffix.length;
    return fits ? name.slice(prefix.length, -suffix.length) : undefined;
  }
}
