import type { JsonLogger } from '../log/json-logger.js';
import { loadClusterSecret } from './cluster-secret.js';
import { HmacAuthenticator } from './hmac-authenticator.js';

export interface SigningSettings {
  readonly nodeId: string;
  readonly clusterSecret: string | undefined;
  /** The file from which the secret is read if `clusterSecret` is not set. It is created if it is missing. */
  readonly clusterSecretPath: string;
}

/**
 * Creates the authenticator that signs and verifies the calls of one store process. It logs the reason when a receiver
 * permanently rejects the process's calls.
 */
export async function authenticatorOf(settings: SigningSettings, logger: JsonLogger): Promise<HmacAuthenticator> {
  const secret = await loadClusterSecret({
    secret: settings.clusterSecret,
    file: settings.clusterSecretPath,
    warn: (message) => logger.warn(message),
  });
  return new HmacAuthenticator({ self: settings.nodeId, secret, onRefused: (reason) => logger.error(reason) });
}
