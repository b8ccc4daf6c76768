import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import type { CallAuthenticator } from './call-authenticator.js';
import { secretHeader, withSecret } from './secret-header.js';

/**
 * Creates a {@link CallAuthenticator} that trusts every caller that knows the secret as a member or a directory of the
 * group, and rejects all other callers. The secret is sent with each call, in the header `x-leader-secret`, so it does
 * not protect against an attacker who can read the traffic. Use TLS or a private network. `LeaderModule` removes that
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
  return {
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
}

function keyOf(secret: string, purpose: string): Buffer {
  return createHmac('sha256', secret).update(purpose).digest();
}

// Hashing gives every input the same length, which timingSafeEqual requires.
function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
