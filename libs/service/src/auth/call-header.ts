/** The fields that a call's `Authorization` header contains in addition to the signature, which covers them. */
export interface CallCredentials {
  readonly sender: string;
  readonly receiver: string;
  /** The receiver's random value, which proves that the call was not signed before the receiver started. */
  readonly challenge: string;
  /** The signer's session id, which is generated each time its process starts. */
  readonly session: string;
  /** The call's serial number within `session`. It starts at 1. */
  readonly serial: number;
}

export interface SignedCredentials extends CallCredentials {
  /** The signature, encoded as base64url. */
  readonly mac: string;
}

const form =
  /^Toystore-2 ([A-Za-z0-9][A-Za-z0-9._-]{0,63}):([A-Za-z0-9][A-Za-z0-9._-]{0,63}):([A-Za-z0-9_-]{16}):([A-Za-z0-9_-]{16}):([1-9][0-9]{0,14}):([A-Za-z0-9_-]{1,64})$/;

/** Formats the `Authorization` header as `Toystore-2 sender:receiver:challenge:session:serial:mac`. */
export function writeCallHeader(call: CallCredentials, mac: string): string {
  return `Toystore-2 ${call.sender}:${call.receiver}:${call.challenge}:${call.session}:${call.serial}:${mac}`;
}

/** Parses the `Authorization` header. Returns `undefined` if it is malformed. */
export function readCallHeader(raw: string): SignedCredentials | undefined {
  const match = form.exec(raw);
  if (match === null) return undefined;
  const [, sender = '', receiver = '', challenge = '', session = '', serial = '', mac = ''] = match;
  return { sender, receiver, challenge, session, serial: Number(serial), mac };
}

export const isPartyId = (id: string): boolean => /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(id);
