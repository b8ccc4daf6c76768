import type { Duplex } from 'node:stream';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import { parsePostgresAddress, type PostgresAddress } from './postgres-address.js';

/**
 * The connection options of `pg`. The configuration of an existing `Pool` or `Client` can be passed as it is: its pool
 * size, timeouts and type parsers are ignored.
 */
export interface PostgresConnectionOptions {
  /**
   * A connection URL. Its values take precedence over the other options, except for a password function and an `ssl`
   * object.
   */
  readonly connectionString?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly user?: string | undefined;
  /**
   * The password, or a function that returns it. The function is called for every new connection, and must return
   * within `callMs`. If it fails, the instance logs the error and retries.
   */
  readonly password?: string | (() => string | Promise<string>) | undefined;
  readonly database?: string | undefined;
  /**
   * `true` and an object require TLS, and verify the certificate unless `rejectUnauthorized` is false. TypeORM declares
   * the same object as `TlsOptions`.
   */
  readonly ssl?: boolean | ConnectionOptions | TlsOptions | undefined;
  /**
   * `direct` needs a newer version of `pg` than 8.13. `postgres()` throws if the installed version does not support it.
   */
  readonly sslnegotiation?: 'postgres' | 'direct' | undefined;
  /** Whether to use channel binding. `channel_binding=require` in a URL needs a newer version of `pg` than 8.13. */
  readonly enableChannelBinding?: boolean | undefined;
  /** Supplies the socket of each connection, as the Cloud SQL connector does. */
  readonly stream?: (() => Duplex | undefined) | undefined;
  readonly options?: string | undefined;
  readonly application_name?: string | undefined;
  readonly fallback_application_name?: string | undefined;
}

const secondArgument = 'it belongs in the second argument of postgres()';
/** Unsupported options, each with advice. Ignoring one would silently select another server, database role or log. */
const mistakes: Readonly<Record<string, string>> = {
  url: 'use connectionString',
  username: 'use user',
  href: 'pass a URL as a string',
  query: 'pass the options of a Pool or Client, not the instance',
  schema: secondArgument,
  acceptLoss: secondArgument,
  leaseMs: secondArgument,
  callMs: secondArgument,
  maxSnapshotBytes: secondArgument,
};

/** @throws TypeError for options that cannot be used; its message never contains the password */
export function parseConnectionOptions(
  given: PostgresConnectionOptions,
  environment: Readonly<Record<string, string | undefined>>,
): PostgresAddress {
  rejectMistakes(given);
  const { connectionString, host, port, user, password, database, ssl, stream } = given;
  const isUrlMissing = 'connectionString' in given && !host && !stream && !environment['PGHOST'];
  const address = parsePostgresAddress(
    connectionString || (isUrlMissing ? connectionString : 'postgres://'),
    {
      ...environment,
      ...(host && { PGHOST: host }),
      ...(port && { PGPORT: String(port) }),
      ...(typeof password === 'string' && password !== '' && { PGPASSWORD: password }),
    },
    defaultParameters(given),
  );
  return {
    ...address,
    user: address.user ?? user,
    password: typeof password === 'function' ? password : address.password,
    isPasswordEncoded: address.isPasswordEncoded && typeof password !== 'function',
    // Copy `key` explicitly, because `pg` makes it non-enumerable in an object that it has been given before.
    tls:
      ssl && typeof ssl === 'object'
        ? { ...address.tls, given: { ...(ssl as ConnectionOptions), ...(ssl.key && { key: ssl.key }) } }
        : address.tls,
    ...(address.database === undefined && database && { database, name: `${address.name}/${database}` }),
    ...(stream && { stream }),
  };
}

function rejectMistakes(given: PostgresConnectionOptions): void {
  const problems = Object.entries(mistakes)
    .filter(([name]) => name in given)
    .map(([name, advice]) => `${name} is not a connection option of pg: ${advice}`);
  if (given.port && !/^\d+$/.test(String(given.port))) problems.push('port must be a number');
  if (given.password && !['string', 'function'].includes(typeof given.password))
    problems.push('password must be a string or a function');
  if (problems.length > 0) throw new TypeError(`Invalid connection options for PostgreSQL: ${problems.join('; ')}.`);
}

/** Converts the connection options that have an equivalent URL parameter into defaults for those parameters. */
function defaultParameters(given: PostgresConnectionOptions): Readonly<Partial<Record<string, string>>> {
  const { stream, options, application_name, fallback_application_name, sslnegotiation } = given;
  // A socket from `stream`, such as that of the Cloud SQL connector, is already encrypted, so TLS is off by default.
  const { ssl = stream ? false : undefined } = given;
  return {
    options,
    application_name,
    fallback_application_name,
    sslnegotiation,
    ssl: ssl === undefined ? undefined : String(typeof ssl === 'object' ? ssl !== null : ssl),
    channel_binding: given.enableChannelBinding === true ? 'prefer' : undefined,
  };
}
