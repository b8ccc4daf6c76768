import { hash } from 'node:crypto';

import type { CallCredentials } from './call-header.js';

/** The parts of a request that its signature covers. */
export interface CallContent {
  readonly method: string;
  /** The request target exactly as it is sent, including the query. A different encoding counts as a different call. */
  readonly path: string;
  readonly body: Uint8Array;
}

const digestOfNoBody = hash('sha256', '', 'hex');

/**
 * Returns the string to sign. Its lines are the scheme name, method, path, sender, receiver, challenge,
 * `session:serial`, and the body's SHA-256 in hexadecimal.
 *
 * Different calls never produce the same string, because no field can contain a line break: ids have a restricted
 * alphabet, and the HTTP parser rejects line breaks in the method and the target.
 */
export function canonicalCall(call: CallCredentials, { method, path, body }: CallContent): string {
  const digest = body.length === 0 ? digestOfNoBody : hash('sha256', body, 'hex');
  return `toystore-call-2\n${method}\n${path}\n${call.sender}\n${call.receiver}\n${call.challenge}\n${call.session}:${call.serial}\n${digest}`;
}
