import { isRejectionReason, type RefusalReason } from './rejection.js';

/** The authentication scheme of internal calls, which every 401 response names. */
export const callScheme = 'Toystore-2';

/** The contents of the `WWW-Authenticate` header of a 401 response (RFC 9110, section 11.6.1). */
export interface CallChallenge {
  /** The id of the responding process. */
  readonly realm: string;
  /** The value that the caller must include in its signature. */
  readonly challenge: string;
  readonly reason: RefusalReason;
}

const form = /\bToystore-2 realm="([A-Za-z0-9._-]{1,64})", challenge="([A-Za-z0-9_-]{16})", error="([a-z_]{1,32})"/;

export function writeChallenge({ realm, challenge, reason }: CallChallenge): string {
  return `${callScheme} realm="${realm}", challenge="${challenge}", error="${reason}"`;
}

/** Parses a `WWW-Authenticate` header. Returns `undefined` if it contains no `Toystore-2` challenge. */
export function readChallenge(header: string): CallChallenge | undefined {
  const [, realm, challenge, reason] = form.exec(header) ?? [];
  if (realm === undefined || challenge === undefined || reason === undefined) return undefined;
  return { realm, challenge, reason: isRejectionReason(reason) ? reason : 'malformed' };
}
