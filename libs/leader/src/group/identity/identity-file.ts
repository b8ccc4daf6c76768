import { memberUrlOf } from '../../primitives/member-rules.js';
import { FolderOfOtherMemberError } from '../../log-store/errors.js';
import type { FileOps } from '../../log-store/file-ops.js';
import { LogFiles } from '../../log-store/log-files.js';
import { replaceFileAgain } from '../../log-store/replace-file.js';
import { systemCodeOf, withStorageErrors } from '../../log-store/storage-errors.js';
import { isGroupId } from '../../wire/group-id/founding-entry.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/** Identifies the member and the group that own a data directory. */
export interface FolderIdentity {
  /** Undefined if the directory was created from an export, and no member has opened it yet. */
  readonly member?: string | undefined;
  /** Identifies the export from which the directory was created, if any. See `originOfExport`. */
  readonly origin?: string | undefined;
  /** Undefined until the group has an id. */
  readonly groupId?: string | undefined;
  /** The per-start id of the last process that opened the directory. Scripts use it to find that process. */
  readonly bootId?: string | undefined;
  /** The URL of the last process that opened the directory, including the application's route prefix. */
  readonly url?: string | undefined;
}

/** The JSON file `GROUP.identity` next to the log, which records the member and the group that own the directory. */
export class IdentityFile {
  private readonly path: string;
  private readonly files: FileOps;
  private latest: Promise<void> = Promise.resolve();

  constructor(
    files: FileOps,
    private readonly folder: string,
    private readonly group: string,
  ) {
    this.files = withStorageErrors(files);
    this.path = new LogFiles(folder, group).identity();
  }

  /**
   * Reads the file without changing it. Resolves to undefined if the directory is new, or is a folder of release 0.1.0,
   * which has no such file.
   *
   * @throws FolderOfOtherMemberError if the directory belongs to a member other than `member`.
   */
  async read(member: string): Promise<FolderIdentity | undefined> {
    const found = await this.readAny();
    if (found?.member !== undefined && found.member !== member)
      throw new FolderOfOtherMemberError(this.folder, this.group, found.member, member);
    return found;
  }

  /** Like `read`, but accepts the directory of any member. */
  async readAny(): Promise<FolderIdentity | undefined> {
    try {
      return parse((await this.files.read(this.path)).toString('utf8'));
    } catch (error) {
      if (systemCodeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
  }

  /** Replaces the file, and resolves when the new content is durable. The caller must hold the directory's lock. */
  write(identity: FolderIdentity): Promise<void> {
    const bytes = Buffer.from(`${JSON.stringify({ format: 1, ...identity })}\n`, 'utf8');
    const written = this.latest.then(() =>
      replaceFileAgain(this.files, this.path, bytes, LogFiles.temporary(this.path)),
    );
    // A failure rejects only this caller's promise. The next write is still attempted.
    this.latest = written.catch(() => undefined);
    return written;
  }

  /** Resolves when the writes requested so far have finished. */
  async idle(): Promise<void> {
    await this.latest;
  }
}

/**
 * An invalid file is treated as missing. That is safe, because it is written again and the group's id is also in the
 * log.
 */
function parse(text: string): FolderIdentity | undefined {
  const { member, origin, groupId, bootId, url } = parseJsonFields(text);
  const imported = isGroupId(origin) ? { origin } : undefined;
  if (typeof member !== 'string') return imported;
  const isServed = typeof bootId === 'string' && memberUrlOf(url) !== undefined;
  return {
    member,
    ...imported,
    ...(isGroupId(groupId) && { groupId }),
    ...(isServed && { bootId, url: url as string }),
  };
}
