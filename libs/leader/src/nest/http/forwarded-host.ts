import type { IncomingMessage } from 'node:http';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { isOneOf, macsOf } from '../../wire/signing/derived-macs.js';
import { removeHeader, replaceHeader } from '../../wire/signing/request-headers.js';

/**
 * Carries a MAC, a space and the client's `Host`. That header itself names the leader, because a proxy between the
 * members may route by it.
 */
const hostHeader = 'x-leader-host';
const keyPurpose = 'forwarded host';

/** Returns the header that lets the leader restore the request's host, or none if `auth` derives no key. */
export function hostHeaders(auth: CallAuthenticator | 'none', { headers }: IncomingMessage): Record<string, string> {
  const host = headers.host ?? (headers[':authority'] as string | undefined);
  const [mac] = host ? macsOf(auth, keyPurpose, host) : [];
  return mac === undefined ? {} : { [hostHeader]: `${mac} ${host}` };
}

/** Gives a forwarded request its client's `Host` again. A request without a valid MAC is left as it is. */
export function restoreHost(request: IncomingMessage, auths: readonly (CallAuthenticator | 'none')[]): void {
  const value = request.headers[hostHeader];
  if (typeof value !== 'string') return;
  const [, mac = '', host = ''] = /^(\S+) (.+)$/.exec(value) ?? [];
  if (!auths.some((auth) => isOneOf(mac, macsOf(auth, keyPurpose, host)))) return;
  removeHeader(request, hostHeader);
  replaceHeader(request, 'host', host);
}
