import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/**
 * The value of the `Upgrade` header. It includes the version, so two sides with different versions do not upgrade and
 * keep using HTTP.
 */
export const streamProtocol = 'quorumkit-stream/1';

/**
 * The headers of the handshake carry the caller's id, the random nonce that each side generates for this stream, and
 * the server's proof that it knows the shared secret.
 */
export const callerHeader = 'x-stream-caller';
export const nonceHeader = 'x-stream-nonce';
export const proofHeader = 'x-stream-proof';
/** During a secret rotation, tells the server which secret the caller uses. It does not authenticate the caller. */
export const keyHintHeader = 'x-stream-key';

/**
 * The two ends of a stream and its purpose. Each side fills in these values independently, and authentication fails if
 * they differ.
 */
export interface StreamParties {
  /** What the stream is for, e.g. `peers of orders`. */
  readonly purpose: string;
  readonly caller: string;
  readonly host: string;
}

export interface Nonces {
  readonly callerNonce: string;
  readonly hostNonce: string;
}

export interface SessionKeys {
  readonly toHost: Buffer;
  readonly toCaller: Buffer;
  /** Proves that the host knows the secret. The caller proves the same with the MAC of its first frame. */
  readonly hostProof: string;
}

export function newNonce(): string {
  return randomBytes(24).toString('base64url');
}

export function isNonce(text: unknown): text is string {
  return typeof text === 'string' && /^[A-Za-z0-9_-]{32}$/.test(text);
}

export function keyHintOf(secret: Uint8Array, callerNonce: string): string {
  return createHmac('sha256', secret).update(`key hint\n${callerNonce}`).digest().toString('hex', 0, 3);
}

/**
 * Derives the keys of one stream. They depend on a fresh nonce from each side, so traffic that was recorded on another
 * stream, or before either process started, cannot be replayed on this one.
 */
export function sessionKeys(
  secret: Uint8Array,
  parties: StreamParties,
  { callerNonce, hostNonce }: Nonces,
): SessionKeys {
  const { purpose, caller, host } = parties;
  const transcript = JSON.stringify([streamProtocol, purpose, caller, host, callerNonce, hostNonce]);
  const derive = (use: string): Buffer => createHmac('sha256', secret).update(`${use}\n${transcript}`).digest();
  return {
    toHost: derive('to host'),
    toCaller: derive('to caller'),
    hostProof: derive('proof of host').toString('base64url'),
  };
}

export function isProof(given: unknown, { hostProof }: SessionKeys): boolean {
  return (
    typeof given === 'string' &&
    given.length === hostProof.length &&
    timingSafeEqual(Buffer.from(given, 'latin1'), Buffer.from(hostProof, 'latin1'))
  );
}
