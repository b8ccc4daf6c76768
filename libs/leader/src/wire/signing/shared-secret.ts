import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { CallAuthenticator } from './call-authenticator.js';
import { secretHeader, withSecret } from './secret-header.js';

/** The `verify` function of each result of `sharedSecret`, by its `sign` function. */
const verifiers = new WeakMap<object, unknown>();

/**
 * Creates a {@link CallAuthenticator} that trusts every caller that knows the secret as a member or a directory of the
 * group, and rejects all other callers. A caller proves that in the header `x-leader-secret`.
 *
 * On PostgreSQL and etcd, another process may take over a member's address. A member therefore sends a token that is
 * valid only at the process that it calls. It sends the secret itself only to a member that has recorded no ID for such
 * tokens, as in release 0.11.0. Members on embedded Raft, a `LeaderDirectory`, and an authenticator that wraps this one
 * always send the secret.
 *
 * Neither protects against an attacker who can read the traffic. Use TLS or a private network. `LeaderModule` removes the
 * header from every request before the application's middleware and handlers see it. Only Fastify's own logger can
 * see it earlier, on a server that Nest has not created, and only with a serializer that prints headers.
 *
 * To rotate the secret, pass the old or the new secret as `second` in the second argument. It is accepted from other
 * processes, but never sent.
 *
 * @param secret - 16–512 visible ASCII characters. It must be the same on all members. You can generate one with
 * `openssl rand -hex 32`.
 * @throws `InvalidOptionsError` if either secret does not consist of 16–512 visible ASCII characters.
 * @example
 * ```ts
 * const auth = sharedSecret(newSecret, { second: oldSecret });
 * ```
 */
export function sharedSecret(
  secret: string,
  { second }: { readonly second?: string | undefined } = {},
): CallAuthenticator {
  const accepted = second === undefined ? [secret] : [secret, second];
  for (const each of accepted)
    if (!/^[!-~]{16,512}$/.test(each))
      throw new InvalidOptionsError('sharedSecret', [
        `16–512 visible ASCII characters are required${each === secret ? '' : ' as the second secret'}, got ${String(each).length}; generate a secret with \`openssl rand -hex 32\``,
      ]);
  const expected = accepted.map(digestOf);
  const auth: CallAuthenticator = {
    verifiesBody: false,
    sign: () => ({ [secretHeader]: secret }),
    verify: ({ headers }) => {
      const given = digestOf(String(withSecret(headers)[secretHeader]));
      if (!expected.some((digest) => timingSafeEqual(given, digest)))
        throw new Error(`${secretHeader} is missing or does not match`);
    },
    deriveKey: (purpose) => keyOf(secret, purpose),
    ...(second !== undefined && { deriveSecondKey: (purpose) => keyOf(second, purpose) }),
    // These hashes of the secrets reveal members with different secrets. They are stored in the log, so they are only 3
    // bytes long, which is of little use for guessing a secret.
    fingerprints: accepted.map((each) => keyOf(each, 'fingerprint').toString('hex', 0, 3)),
  };
  verifiers.set(auth.sign, auth.verify);
  return auth;
}

/** Whether `auth` is a result of `sharedSecret`, or a copy of one that signs and verifies in the same way. */
export function isSharedSecret(auth: CallAuthenticator | 'none'): boolean {
  return (
    auth !== 'none' &&
    auth.deriveKey !== undefined &&
    verifiers.has(auth.sign) &&
    verifiers.get(auth.sign) === auth.verify
  );
}

function keyOf(secret: string, purpose: string): Buffer {
  return createHmac('sha256', secret).update(purpose).digest();
}

// Hashing gives every input the same length, which timingSafeEqual requires.
function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
