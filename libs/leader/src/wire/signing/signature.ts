import type { Dispatcher } from '../../primitives/undici.js';
import type { CallAuthenticator, CallHeaders, CallToSign } from './call-authenticator.js';

type PlainCall = Pick<CallToSign, 'method' | 'path' | 'receiver' | 'body'>;

export interface Receiver {
  readonly id: string;
  readonly url: string;
}

/** Selects the authenticator of one call. `wasRejected` means that the call is being repeated after a 401 response. */
export type AuthLookup = (
  receiver: Receiver,
  attempt: { readonly wasRejected: boolean },
) => Promise<CallAuthenticator | 'none'>;

export type CallerAuth = CallAuthenticator | 'none' | AuthLookup;

/** The call was not sent, because neither the logs nor the options name its receiver. */
export class UnknownReceiverError extends Error {}

/** Sends a call with its authentication headers, and once more after a 401 response if that may help. */
export async function sendSigned(
  auth: CallerAuth,
  receiver: Receiver,
  request: Omit<PlainCall, 'receiver'>,
  send: (signature: Record<string, string>) => Promise<Dispatcher.ResponseData>,
): Promise<{ readonly status: number; readonly text: string }> {
  const call = { ...request, receiver: receiver.id };
  const select = (attempt: Parameters<AuthLookup>[1]) => (typeof auth === 'function' ? auth(receiver, attempt) : auth);
  const first = await send(signatureOf(await select({ wasRejected: false }), call));
  const response = { status: first.statusCode, text: await first.body.text() };
  if (response.status !== 401) return response;
  const signature = signatureAfterRejection(await select({ wasRejected: true }), call, first.headers);
  if (signature === undefined) return response;
  const second = await send(signature);
  return { status: second.statusCode, text: await second.body.text() };
}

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
