import { createHash } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import type { etcd } from '@quorumkit/leader/etcd';
import type { IdentifiedEngine } from '@quorumkit/leader/internal';
import type { EngineAccess } from './engine-access.js';
import { etcdArgumentsOf } from './etcd-arguments.js';
import { postgresUrlOf } from './postgres-url.js';

/** The settings for keeping the toy store's replicated logs in PostgreSQL or etcd instead of on local disks. */
export interface StoreEngineSettings extends EngineAccess {
  /**
   * The server's URL, `postgres://…` or `etcd://…`. If it is undefined, the replicas use embedded Raft on their local
   * disks.
   */
  readonly engine: string | undefined;
  /** The prefix of the replication groups' names, which lets several toy store deployments share a database server. */
  readonly storeName: string;
}

/** An engine that stores a group's log on a server, either PostgreSQL or etcd. */
export type LogServer = ReturnType<typeof etcd>;

/**
 * Returns the engine for the configured log server, or undefined if none is configured. The server's client package is
 * loaded only when it is needed.
 *
 * @throws `TypeError` or `RangeError` if the address is invalid, and `Error` if a file cannot be read.
 */
export async function storeEngine({
  engine: url,
  storeName,
  ...access
}: StoreEngineSettings): Promise<LogServer | undefined> {
  if (url === undefined) return undefined;
  if (!/^(etcds?|postgres(ql)?):\/\//.test(url.trim()))
    throw new TypeError(
      'The address of the log server (ENGINE, --engine) must begin with postgres://, etcd:// or, with TLS, etcds://.',
    );
  requireFiles(access);
  const engine = /^etcds?:/.test(url.trim())
    ? (await import('@quorumkit/leader/etcd')).etcd(...etcdArgumentsOf(url, access))
    : (await import('@quorumkit/leader/postgres')).postgres(postgresUrlOf(url, access));
  const named: IdentifiedEngine = {
    ...engine,
    identity: identityOf(storeName),
    open: (group) => engine.open(`${storeName}-${group}`),
  };
  return named;
}

/** A group id has no dots and at most 64 characters, so a digest distinguishes the names that it cannot spell out. */
function identityOf(storeName: string): IdentifiedEngine['identity'] {
  const digest = createHash('sha256').update(storeName).digest('hex').slice(0, 8);
  return {
    groupId: `store-${storeName.replaceAll('.', '_').slice(0, 48)}-${digest}`,
    advice: 'Set the same ENGINE and STORE_NAME on every machine, and restart the services where you changed them',
  };
}

/**
 * Fails early if a file cannot be read. Otherwise some missing files would be noticed only when connecting, and the
 * process would keep retrying as if the server were down.
 */
function requireFiles(access: EngineAccess): void {
  const files = {
    ENGINE_PASSWORD_FILE: access.enginePasswordFile,
    ENGINE_CA_FILE: access.engineCaFile,
    ENGINE_CERT_FILE: access.engineCertFile,
    ENGINE_KEY_FILE: access.engineKeyFile,
  };
  for (const [setting, file] of Object.entries(files))
    try {
      if (file !== undefined) accessSync(file, constants.R_OK);
    } catch (cause) {
      throw new Error(`${setting} cannot be read: ${(cause as Error).message}`, { cause });
    }
}
