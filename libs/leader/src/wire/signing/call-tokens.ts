import type { CallAuthenticator } from './call-authenticator.js';
import { isOneOf, macsOf } from './derived-macs.js';
import { secretHeader } from './secret-header.js';

/** A secret contains no space, so it cannot be mistaken for a list of tokens. */
const prefix = 'tokens ';
const tokenLength = 32;

/**
 * Returns the tokens that the process with this call ID accepts, and no other process does. A caller sends the first.
 * Without a secret, the token is the ID itself, which only a reader of the group's log knows.
 */
export function tokensOf(auth: CallAuthenticator | 'none', callId: string): readonly string[] {
  if (auth === 'none') return [callId];
  return macsOf(auth, 'call token', callId).map((mac) => mac.slice(0, tokenLength));
}

/** Sends tokens in the secret's header, which every release keeps from its application. */
export function signerOf(tokens: readonly string[]): CallAuthenticator {
  return { sign: () => ({ [secretHeader]: prefix + tokens.join(' ') }) };
}

/** Returns whether the value of the secret's header lists an accepted token, or undefined if it is not a list. */
export function hasToken(value: unknown, accepted: readonly string[]): boolean | undefined {
  if (typeof value !== 'string' || !value.startsWith(prefix)) return undefined;
  return value.split(' ').some((token) => isOneOf(token, accepted));
}
