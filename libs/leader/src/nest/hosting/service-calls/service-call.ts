import { createHash, createHmac } from 'node:crypto';
import type { GroupConfig } from '../../../group/options/parse-group-options.js';
import { isOneOf } from '../../../wire/signing/derived-macs.js';

export const serviceCallPath = '/leader/service-calls';

/** One call of a `StreamService`, sent as a POST request because no stream (upgraded HTTP connection) is open. */
export interface ServiceCall {
  /** Identifies the called `StreamService` by the URL path at which it accepts HTTP upgrades. */
  readonly service: string;
  /** A random value. The MAC of the response covers it, so a recorded response cannot be replayed for another call. */
  readonly nonce: string;
  /** The call's payload, encoded as Base64. */
  readonly body: string;
}

export type ServiceResponse =
  | { readonly kind: 'answered'; readonly head: string; readonly body: string }
  /** The call is still running, and the caller must poll by repeating it, because proxies abort long requests. */
  | { readonly kind: 'pending' }
  /** The called process does not provide the requested service. `leadsIn` is its term if it is the leader. */
  | { readonly kind: 'absent'; readonly leadsIn: number | undefined };

/** A message as JSON text, with a MAC under a key of the group. */
export interface Sealed {
  readonly content: string;
  readonly proof: string;
}

/**
 * Returns the signing key, followed by the second key that is accepted during a rotation. The list is empty if `auth`
 * derives no keys.
 */
export function serviceCallKeys({ name, auth }: Pick<GroupConfig, 'name' | 'auth'>): readonly Uint8Array[] {
  const purpose = `service calls of ${name}`;
  if (auth === 'none') return [createHash('sha256').update(purpose).digest()];
  return [auth.deriveKey?.(purpose), auth.deriveSecondKey?.(purpose)].filter((key) => key !== undefined);
}

/** @param inReplyTo - For a response, the nonce of the call. For a call, it is empty. */
export function seal(key: Uint8Array, message: ServiceCall | ServiceResponse, inReplyTo = ''): Sealed {
  const content = JSON.stringify(message);
  return { content, proof: proofOf(key, content, inReplyTo) };
}

/** Returns undefined unless `sealed` was made by `seal` with the same key and `inReplyTo`. */
export function unseal<Message>(key: Uint8Array, sealed: unknown, inReplyTo = ''): Message | undefined {
  const { content, proof } = Object(sealed) as Readonly<Record<string, unknown>>;
  if (typeof content !== 'string' || typeof proof !== 'string') return undefined;
  return isOneOf(proof, [proofOf(key, content, inReplyTo)]) ? (JSON.parse(content) as Message) : undefined;
}

function proofOf(key: Uint8Array, content: string, inReplyTo: string): string {
  return createHmac('sha256', key).update(`${inReplyTo}\n`).update(content).digest('base64url');
}
