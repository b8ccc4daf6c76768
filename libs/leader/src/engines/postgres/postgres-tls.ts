import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';

const modes = ['disable', 'allow', 'prefer', 'require', 'no-verify', 'verify-ca', 'verify-full'] as const;
type SslMode = (typeof modes)[number];

/** The TLS settings of an address, with the names and meanings that they have in libpq. */
export interface PostgresTls {
  /** As in `pg`, `require` verifies the certificate and the host. libpq's `require` is `no-verify`. */
  readonly mode: SslMode;
  /** The file with the trusted certificate authorities. If undefined, those of Node.js are trusted. */
  readonly rootCertificate: string | undefined;
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  readonly passphrase: string | undefined;
  readonly negotiation: 'postgres' | 'direct';
  /**
   * Whether authentication also proves that there is no man in the middle. `require` rejects a server that cannot prove
   * it.
   */
  readonly channelBinding: 'disable' | 'prefer' | 'require';
  /** The `ssl` object of the connection options. It forces TLS, and overrides `sslmode` and the certificate files. */
  readonly given?: ConnectionOptions;
}

/**
 * The URL's `parameters` take precedence over `environment` and over `defaults`, which come from connection options.
 *
 * @throws TypeError if a parameter has a value that libpq does not accept.
 */
export function parsePostgresTls(
  parameters: Readonly<Partial<Record<string, string>>>,
  environment: Readonly<Record<string, string | undefined>> = {},
  defaults: Readonly<Partial<Record<string, string>>> = {},
): PostgresTls {
  const valueOf = (name: string): string | undefined =>
    parameters[name] || defaults[name] || environment[`PG${name.toUpperCase()}`];
  const root = valueOf('sslrootcert');
  const { sslmode, ssl, channel_binding } = parameters;
  const fallback = modeOfSwitch(defaults['ssl'], root) ?? (environment['PGSSLMODE'] || undefined);
  const fallbackMode = libpqSpelling(fallback ?? '');
  // If the URL and `PGSSLMODE` both require TLS, the variable still selects how the certificate is verified.
  const agrees = /^(true|1|on|yes|require)$/i.test(ssl ?? '') && /^(require|no-verify|verify-)/.test(fallbackMode);
  const isOverruled = ssl ? !agrees : impliesTls(parameters) && ['disable', 'allow'].includes(fallbackMode);
  const channelBinding = channel_binding || environment['PGCHANNELBINDING'] || defaults['channel_binding'];
  const mode = modeOf(sslmode || (!isOverruled && fallback) || modeOfSwitch(ssl, root), root);
  // The variable is the way to opt out for a URL that a hosting platform provides.
  const optsOut = parameters['uselibpqcompat'] === 'true' || environment['PGSSLMODE'] === 'no-verify';
  return {
    mode: mode === 'require' && optsOut ? 'no-verify' : mode,
    rootCertificate: root === 'system' ? undefined : root,
    certificate: valueOf('sslcert'),
    key: valueOf('sslkey'),
    passphrase: parameters['sslpassword'],
    negotiation: oneOf('sslnegotiation', valueOf('sslnegotiation') ?? 'postgres', ['postgres', 'direct']),
    // As in `pg`, channel binding is disabled unless it is requested.
    channelBinding: oneOf('channel_binding', channelBinding ?? 'disable', ['disable', 'prefer', 'require']),
  };
}

/**
 * Returns the TLS settings to try for a host, where `false` means no encryption. If there are two, the second is the
 * fallback for a server that rejects the first.
 */
export function tlsCandidates(tls: PostgresTls, host: string): readonly (ConnectionOptions | false)[] {
  // Traffic on a Unix socket never leaves the machine, so it needs no encryption.
  if (host.startsWith('/')) return [false];
  if (tls.given !== undefined) return [tls.given];
  if (tls.mode === 'disable') return [false];
  const encrypted = optionsOf(tls);
  if (tls.mode === 'prefer') return [encrypted, false];
  return tls.mode === 'allow' ? [false, encrypted] : [encrypted];
}

/** Returns the remedies for a rejected certificate, unless the address has asked for the verification explicitly. */
export function certificateAdvice({ mode, given }: PostgresTls): string | undefined {
  if (mode !== 'require' || given !== undefined) return undefined;
  return (
    "sslmode=require verifies the certificate and the host name. Name the file of the server's certificate authority " +
    'with sslrootcert in the URL, or with the environment variable PGSSLROOTCERT. To encrypt without verifying the ' +
    'server, set the environment variable PGSSLMODE=no-verify'
  );
}

function optionsOf({ mode, rootCertificate, certificate, key, passphrase }: PostgresTls): ConnectionOptions {
  return {
    ...(rootCertificate && { ca: readFileSync(rootCertificate, 'utf8') }),
    ...(certificate && { cert: readFileSync(certificate, 'utf8') }),
    ...(key && { key: readFileSync(key, 'utf8') }),
    ...(passphrase && { passphrase }),
    ...(mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
    rejectUnauthorized: mode === 'require' || mode === 'verify-ca' || mode === 'verify-full',
  };
}

/** Whether a URL has parameters that make sense only with TLS, so that no default may select plain text. */
function impliesTls(parameters: Readonly<Partial<Record<string, string>>>): boolean {
  const { sslrootcert, sslcert, sslkey, sslnegotiation, channel_binding } = parameters;
  return Boolean(sslrootcert || sslcert || sslkey) || sslnegotiation === 'direct' || channel_binding === 'require';
}

function modeOf(given: string | undefined, root: string | undefined): SslMode {
  // A user who specifies a certificate authority expects the certificate to be verified.
  if (given === undefined) return root === undefined ? 'prefer' : 'verify-full';
  const mode = oneOf('sslmode', libpqSpelling(given), modes);
  if (mode !== 'verify-ca' && (mode !== 'require' || root === undefined)) return mode;
  // Public authorities issue certificates to anyone, so their certificates are meaningful only if the host name is
  // verified too.
  return root === undefined || root === 'system' ? 'verify-full' : 'verify-ca';
}

/**
 * Converts the parameter `ssl=…` of JDBC, `pg` and Postgres.js to an `sslmode`. The drivers disagree about values such
 * as `require`, so the certificate is verified unless the address clearly asks for less.
 */
function modeOfSwitch(ssl: string | undefined, root: string | undefined): SslMode | undefined {
  if (ssl === undefined) return undefined;
  const mode = libpqSpelling(ssl);
  if (mode === 'disable' || mode === 'no-verify') return mode;
  return (mode === 'prefer' || mode === 'allow') && root === undefined ? mode : 'verify-full';
}

function libpqSpelling(mode: string): string {
  if (/^(false|0|off|no|disabled)$/i.test(mode)) return 'disable';
  return /^(true|1|on|yes)$/i.test(mode) ? 'verify-full' : mode.toLowerCase();
}

function oneOf<Value extends string>(name: string, given: string, values: readonly Value[]): Value {
  const value = values.find((each) => each === given);
  if (value === undefined) throw new TypeError(`${name} in a PostgreSQL address must be one of ${values.join(', ')}.`);
  return value;
}
