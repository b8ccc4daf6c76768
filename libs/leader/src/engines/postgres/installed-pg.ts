// The default import, because `pg` has named exports for ES modules only since 8.15.
import pg, { type Client, type ClientConfig, type DatabaseError } from 'pg';
import type { PostgresTls } from './postgres-tls.js';

export const { Query } = pg;

export function newClient(config: ClientConfig): Client {
  return new pg.Client(config);
}

export function isDatabaseError(error: unknown): error is DatabaseError {
  return error instanceof pg.DatabaseError;
}

/**
 * Checks that the installed `pg` has the required features. `pg` is an optional peer dependency with no version
 * restriction, so that an application can install this package with any version of it. A version that lacks a feature
 * ignores the corresponding option, which would silently weaken the connection's security.
 *
 * @throws TypeError if the installed version cannot connect as `tls` requires.
 */
export function checkInstalledPg(tls: PostgresTls, installed: Pick<typeof pg, 'Client' | 'DatabaseError'> = pg): void {
  const tooOld = (feature: string): TypeError =>
    new TypeError(
      `The installed version of pg is too old for ${feature}. Run: npm install pg@8. No connection was made.`,
    );
  if (typeof installed.DatabaseError !== 'function') throw tooOld('@quorumkit/leader/postgres');
  const client = new installed.Client({ ssl: true });
  if (tls.channelBinding === 'require' && !('enableChannelBinding' in client)) throw tooOld('channel_binding=require');
  if (tls.negotiation === 'direct' && !('sslNegotiation' in client)) throw tooOld('sslnegotiation=direct');
}
