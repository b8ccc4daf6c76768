/** The fields that a call's `Authorization` header contains in addition to the signature, which covers them. */
export interface CallCredentials {
  readonly version: CallVersion;
  readonly sender: string;
  readonly receiver: string;
  /**
   * Proves that the call was not signed before the receiver started. In signature version 2 it is a random challenge
   * from the receiver. In version 1 it is the signing time, in ms since the Unix epoch.
   */
  readonly freshness: string;
  /** The signer's session id, which is generated each time its process starts. */
  readonly session: string;
  /** The call's serial number within `session`. It starts at 1, except in calls that request a challenge. */
  readonly serial: number;
}

export interface SignedCredentials extends CallCredentials {
  /** The signature, encoded as base64url. */
  readonly mac: string;
}

export type CallVersion = 1 | 2;

const form =
  /^Toystore-([12]) ([A-Za-z0-9][A-Za-z0-9._-]{0,63}):([A-Za-z0-9][A-Za-z0-9._-]{0,63}):([0-9]{1,15}|[A-Za-z0-9_-]{16}):([A-Za-z0-9_-]{16}):([1-9][0-9]{0,14}):([A-Za-z0-9_-]{1,64})$/;
const challengeLength = 16;

/** Formats the `Authorization` header as `Toystore-2 sender:receiver:freshness:session:serial:mac`. */
export function writeCallHeader(call: CallCredentials, mac: string): string {
  return `Toystore-${call.version} ${call.sender}:${call.receiver}:${call.freshness}:${call.session}:${call.serial}:${mac}`;
}

/** Parses the `Authorization` header. Returns `undefined` if it is malformed. */
export function readCallHeader(raw: string): SignedCredentials | undefined {
  const match = form.exec(raw);
  if (match === null) return undefined;
  const [, digit, sender = '', receiver = '', freshness = '', session = '', serial = '', mac = ''] = match;
  const version = digit === '2' ? 2 : 1;
  if ((freshness.length === challengeLength) !== (version === 2)) return undefined;
  return { version, sender, receiver, freshness, session, serial: Number(serial), mac };
}

export const isPartyId = (id: string): boolean => /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(id);
