import { readTextFile } from '@toystore/service/settings';
import type { EngineAccess } from './engine-access.js';

/**
 * Appends the configured credentials and TLS files to the URL as query parameters. They override the URL's
 * `user:password@` part.
 */
export function postgresUrlOf(url: string, access: EngineAccess): string {
  const { engineUser: user, engineCaFile, engineCertFile, engineKeyFile } = access;
  const parameters = {
    user,
    password: access.enginePassword ?? passwordIn(access.enginePasswordFile),
    sslrootcert: engineCaFile,
    sslcert: engineCertFile,
    sslkey: engineKeyFile,
    // Setting a CA implies that the server's identity should be verified, unless the URL sets `sslmode` itself.
    sslmode: engineCaFile !== undefined && !/[?&]sslmode=/.test(url) ? 'verify-full' : undefined,
  };
  const given = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`],
  );
  if (given.length === 0) return url;
  return `${url.trim()}${url.includes('?') ? '&' : '?'}${given.join('&')}`;
}

/** Whether the operator has accepted that a failover of the server at this URL loses the latest writes. */
export function acceptsLoss(url: string): boolean {
  return /[?&]acceptLoss=true(&|$)/.test(url.trim());
}

function passwordIn(file: string | undefined): string | undefined {
  if (file === undefined) return undefined;
  // Remove the trailing line break that editors and `echo` add.
  return readTextFile(file).replace(/\r?\n$/, '');
}
