import type { Duplex } from 'node:stream';
import { parsePostgresTls, type PostgresTls } from './postgres-tls.js';

export interface PostgresHost {
  /** A host name, an IP address, or the directory of a Unix socket, which starts with `/`. */
  readonly host: string;
  readonly port: number;
  /** The host as it was written in the address, for use in messages. */
  readonly name: string;
}

/**
 * The location of a PostgreSQL server and the credentials for it. If there are several hosts, the current primary is
 * used.
 */
export interface PostgresAddress {
  readonly hosts: readonly PostgresHost[];
  readonly user: string | undefined;
  readonly password: string | (() => string | Promise<string>) | undefined;
  /** Whether the password is part of a URL, where some characters must be percent-encoded. */
  readonly isPasswordEncoded: boolean;
  readonly database: string | undefined;
  readonly tls: PostgresTls;
  /** Supplies the socket of each connection. */
  readonly stream?: () => Duplex | undefined;
  /** The `options` parameter and the application names, which are passed to the server's session. */
  readonly session: SessionParameters;
  /**
   * The `acceptLoss` option as a URL parameter, for programs that can only be given an address. libpq does not have
   * this parameter.
   */
  readonly acceptLoss: boolean;
  /** The schema that the address selects for the application's own tables, as Prisma's `?schema=` does. */
  readonly applicationSchema: string;
  /** The hosts and the database, without the user and the password. */
  readonly name: string;
}

export interface SessionParameters {
  readonly options?: string;
  readonly application_name?: string;
  readonly fallback_application_name?: string;
}

const scheme = /^postgres(?:ql)?:\/\//;
const shape = 'A PostgreSQL address must have the form postgres://user:password@host:5432/database';
/** Advice for error messages on how to encode characters that are reserved in a URL. */
export const passwordEncoding =
  'in a user or password, write / as %2F, ? as %3F, # as %23, @ as %40 and % as %25, as encodeURIComponent does';
/** The libpq parameters whose values may legitimately contain an `@`. */
const mayHoldAt = new Set(['user', 'password', 'options', 'application_name', 'fallback_application_name']);

/**
 * Parses a URL such as `postgres://user:password@db1:5432,db2:5432/shop?sslmode=require` as libpq does. It also accepts
 * IPv6 addresses in brackets, and Unix sockets in the forms `postgres://%2Frun%2Fpostgresql/shop` and
 * `postgres:///shop?host=/run/postgresql`.
 *
 * @param defaults - Values for the parameters that the URL does not have.
 * @throws TypeError if the URL is invalid. The message omits the URL, which may contain a password.
 */
export function parsePostgresAddress(
  url: unknown,
  environment: Readonly<Record<string, string | undefined>> = {},
  defaults: Readonly<Partial<Record<string, string>>> = {},
): PostgresAddress {
  if (typeof url !== 'string' || !scheme.test(url.trim()))
    throw new TypeError(
      `${shape}; ${typeof url === 'string' && url !== '' ? 'the given value does not' : `the given value is ${url === '' ? 'empty' : typeof url}`}. Is the environment variable set?`,
    );
  const { credentials, hosts, path, query } = partsOf(url.trim().replace(scheme, ''));
  const inUrl = parametersOf(query, credentials !== undefined);
  const parameters = { ...defaults, ...inUrl };
  const { user, password, dbname, options, application_name, fallback_application_name } = parameters;
  const [ownUser, ownPassword] = credentials ?? [];
  const database = dbname ?? (path === '' ? undefined : decoded(path));
  const { acceptLoss = 'false' } = parameters;
  if (acceptLoss !== 'true' && acceptLoss !== 'false')
    throw new TypeError('acceptLoss in a PostgreSQL address must be true or false.');
  const found = hostsOf(hosts, parameters, environment);
  return {
    hosts: found,
    user: user ?? ownUser,
    password: password ?? ownPassword ?? environment['PGPASSWORD'],
    isPasswordEncoded: (password ?? ownPassword) !== undefined,
    database,
    tls: parsePostgresTls(inUrl, environment, defaults),
    session: {
      ...(options && { options }),
      ...(application_name && { application_name }),
      ...(fallback_application_name && { fallback_application_name }),
    },
    acceptLoss: acceptLoss === 'true',
    applicationSchema: applicationSchemaOf(parameters),
    name: `${found.map(({ name }) => name).join(',')}${database === undefined ? '' : `/${database}`}`,
  };
}

function applicationSchemaOf(parameters: Readonly<Partial<Record<string, string>>>): string {
  const { schema, currentSchema, search_path, options = '' } = parameters;
  const path = currentSchema || search_path || /search_path=(\S+)/.exec(options)?.[1];
  return schema || path?.split(',')[0] || 'public';
}

interface Parts {
  readonly credentials: readonly [string | undefined, string | undefined] | undefined;
  readonly hosts: string;
  readonly path: string;
  readonly query: string;
}

function partsOf(rest: string): Parts {
  const [, authority = '', path = '', query = ''] = /^([^/?#]*)(?:\/([^?]*))?(?:\?(.*))?/s.exec(rest) ?? [];
  // If a password contains an unencoded reserved character, the rest of it is misread as hosts, a path or a query.
  if (/[#@]/.test(path) || rest[authority.length] === '#')
    throw new TypeError(`${shape}; this one has an @ or # after its hosts: ${passwordEncoding}.`);
  const at = authority.lastIndexOf('@');
  if (at === -1) return { credentials: undefined, hosts: authority, path, query };
  const [user = '', ...password] = authority.slice(0, at).split(':');
  return {
    credentials: [decoded(user) || undefined, decoded(password.join(':')) || undefined],
    hosts: authority.slice(at + 1),
    path,
    query,
  };
}

function parametersOf(query: string, hasCredentials: boolean): Readonly<Partial<Record<string, string>>> {
  const found: Record<string, string> = {};
  for (const part of query.split('&').filter((each) => each !== '')) {
    const [key = '', ...value] = part.split('=');
    const isPassword = value.length === 0 || (!hasCredentials && part.includes('@') && !mayHoldAt.has(key));
    if (isPassword)
      throw new TypeError(`${shape}; the text after the ? is not a list of name=value pairs: ${passwordEncoding}.`);
    // In `options`, an unencoded plus sign is never meant literally, but is often used for a space.
    found[key] = decoded(key === 'options' ? value.join('=').replaceAll('+', ' ') : value.join('='));
  }
  return found;
}

/**
 * The URL parameters `host` and `port` override the hosts in the URL's authority, as in
 * `postgres://localhost/shop?host=/cloudsql/x`.
 */
function hostsOf(
  authority: string,
  { host, port }: Readonly<Partial<Record<string, string>>>,
  environment: Readonly<Record<string, string | undefined>>,
): readonly PostgresHost[] {
  const given = authority.split(',').map(hostAndPort);
  const names = host?.split(',') ?? given.map(([name]) => name);
  const ports = port?.split(',') ?? given.map(([, each]) => each);
  return names.map((name, place) =>
    hostAt(name || environment['PGHOST'] || 'localhost', (ports[place] ?? ports[0]) || environment['PGPORT']),
  );
}

function hostAndPort(given: string): readonly [string, string] {
  const match = /^(\[[^\]]*\]|[^:[\]]*)(?::(.*))?$/s.exec(given);
  if (match === null)
    throw new TypeError(
      `${shape}; an IPv6 address needs brackets, as in postgres://[::1]:5432/database: ${passwordEncoding}.`,
    );
  const [, host = '', port = ''] = match;
  return [decoded(host), port];
}

function hostAt(given: string, port = ''): PostgresHost {
  const host = given.replace(/^\[(.*)\]$/s, '$1');
  const name = host.includes(':') && !host.startsWith('/') ? `[${host}]` : host;
  return { host, port: parsedPort(port), name: port === '' ? name : `${name}:${port}` };
}

function parsedPort(port: string): number {
  if (port === '') return 5432;
  const number = /^\d{1,5}$/.test(port) ? Number(port) : 0;
  if (number < 1 || number > 65_535)
    throw new TypeError(`${shape}; the text after the : of a host is not a valid port: ${passwordEncoding}.`);
  return number;
}

/** Decodes percent-encoding. A percent sign that does not start an encoded character is kept as it is. */
function decoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (encoded) => {
    try {
      return decodeURIComponent(encoded);
    } catch {
      // Bytes that are not valid UTF-8 were not meant as an encoded character.
      return encoded;
    }
  });
}
