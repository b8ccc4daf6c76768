import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { withVolumeAdvice } from '../launch/volume-advice.js';

/** Thrown at startup if the cluster secret cannot be used. */
export class ClusterSecretError extends Error {
  readonly code = 'CLUSTER_SECRET_UNUSABLE';
  readonly definite = true;

  constructor(detail: string, options?: ErrorOptions) {
    super(detail, options);
    this.name = 'ClusterSecretError';
  }
}

export interface ClusterSecretSource {
  /** The value of `CLUSTER_SECRET`, which takes precedence over the file. */
  readonly secret?: string | undefined;
  /** The path of the secret file. A missing file is created with mode 0600. */
  readonly file: string;
  /** Called when users other than the owner can read the file, or when it is not UTF-8 text. */
  readonly warn?: (message: string) => void;
}

const secretLengthMin = 32;

/**
 * Loads the secret that authenticates internal calls, and generates it if necessary.
 *
 * Processes that start concurrently on an empty folder all get the same secret, because the file is created atomically
 * and at most once. Each process writes a private temporary file and hard-links it to the final name, which fails if
 * that name exists.
 */
export async function loadClusterSecret({ secret, file, warn }: ClusterSecretSource): Promise<string> {
  if (secret !== undefined) return checked(secret, 'CLUSTER_SECRET');
  const existing = await readSecret(file, warn);
  if (existing !== undefined) return existing;
  await createSecret(file);
  const created = await readSecret(file, warn);
  if (created === undefined)
    throw new ClusterSecretError(
      `The cluster secret ${file} was removed while it was being created. Start the process again.`,
    );
  return created;
}

async function readSecret(file: string, warn: ClusterSecretSource['warn']): Promise<string | undefined> {
  let content: string;
  try {
    content = await readFile(file, 'utf8');
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    const message = `The cluster secret ${file} cannot be read: ${(cause as Error).message}`;
    throw new ClusterSecretError(withVolumeAdvice(message, cause, process, 'readable'), { cause });
  }
  const { mode } = await stat(file);
  // Windows controls access with ACLs and reports the mode 666 for every writable file.
  if (process.platform !== 'win32' && (mode & 0o077) !== 0) {
    warn?.(
      `Others than its owner may use the cluster secret ${file} (mode ${(mode & 0o777).toString(8)}). Run: chmod 600 ${file}`,
    );
  }
  // Only warn about a UTF-16 or binary file. Running peers have read it as UTF-8, so another decoding would change
  // the secret during a rolling upgrade.
  if (content.includes('\0')) {
    warn?.(
      `The cluster secret ${file} is UTF-16 or binary. It matches an identical file, but not the same text in CLUSTER_SECRET or in a UTF-8 file.`,
    );
  }
  return checked(content.trim(), file);
}

async function createSecret(file: string): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true });
  } catch (cause) {
    throw cannotCreate("The cluster secret's folder", cause);
  }
  const draft = `${file}.${process.pid}.${randomBytes(6).toString('hex')}`;
  try {
    await writeFile(draft, `${randomBytes(48).toString('base64url')}\n`, { flag: 'wx', mode: 0o600, flush: true });
    await link(draft, file);
  } catch (cause) {
    // EEXIST means that another process created the file first, and its secret is used.
    if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cannotCreate(`The cluster secret ${file}`, cause);
  } finally {
    await rm(draft, { force: true });
  }
}

function cannotCreate(what: string, cause: unknown): ClusterSecretError {
  const message = `${what} cannot be created: ${(cause as Error).message}`;
  return new ClusterSecretError(withVolumeAdvice(message, cause), { cause });
}

function checked(secret: string, source: string): string {
  if (secret.length < secretLengthMin) {
    throw new ClusterSecretError(`The cluster secret from ${source} must have at least ${secretLengthMin} characters.`);
  }
  return secret;
}
