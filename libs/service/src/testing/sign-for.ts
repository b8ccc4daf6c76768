import type { CallVerifier, HmacAuthenticator, OutgoingCall } from '../auth/hmac-authenticator.js';
import type { UnauthenticatedCallError } from '../auth/unauthenticated-call-error.js';

/** Signs a call for the current challenge of `receiver`, as a transport does after its first 401 response. */
export function signFor(receiver: CallVerifier, caller: HmacAuthenticator, call: OutgoingCall): Record<string, string> {
  let header = '';
  try {
    receiver.verify({ ...call, headers: {} });
  } catch (error) {
    header = (error as UnauthenticatedCallError).wwwAuthenticate ?? '';
  }
  return caller.sign({ ...call, refusedWith: header.replace('"unsigned"', '"unchallenged"') });
}
