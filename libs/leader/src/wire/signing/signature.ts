import type { CallAuthenticator, CallHeaders, CallToSign } from './call-authenticator.js';

type PlainCall = Pick<CallToSign, 'method' | 'path' | 'receiver' | 'body'>;

/**
 * Returns the authentication headers for a call that will be signed again and resent once if it gets a 401 response.
 */
export function signatureOf(
  auth: CallAuthenticator | 'none',
  { method, path, receiver, body }: PlainCall,
): Record<string, string> {
  return auth === 'none' ? {} : auth.sign({ method, path, receiver, body, isRepeatable: true });
}

/** Returns the headers with which to resend a call after a 401 response, or undefined if resending would not help. */
export function signatureAfterRejection(
  auth: CallAuthenticator | 'none',
  call: PlainCall,
  rejection: CallHeaders,
): Record<string, string> | undefined {
  if (auth === 'none') return undefined;
  const refusedWith = [rejection['www-authenticate'] ?? ''].flat().join(', ');
  const signature = auth.sign({ ...call, isRepeatable: true, refusedWith });
  return Object.keys(signature).length === 0 ? undefined : signature;
}
