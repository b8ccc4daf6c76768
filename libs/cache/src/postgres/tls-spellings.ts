/**
 * Rewrites TLS parameters of other drivers that `pg` misreads: it takes `ssl=false` and `sslmode=false` as a demand for
 * TLS, and cannot use a mode in `ssl`. A URL that `pg` understands keeps the meaning that it has for the application.
 *
 * @returns The URL to use and, if TLS is optional, the URL for a server without it.
 */
export function urlsForPg(url: string): readonly [url: string, withoutTls?: string] {
  const [, base, query] = /^([^?]*)\?(.*)$/s.exec(url) ?? [];
  const parameters = new URLSearchParams(query);
  const [ssl, sslmode] = [parameters.get('ssl'), parameters.get('sslmode')];
  const others = query?.split('&').filter((part) => !/^ssl(mode)?=/.test(part)) ?? [];
  const withMode = (mode: string): string => `${base}?${[...others, `sslmode=${mode}`].join('&')}`;
  if (/^(false|0|off|no|disabled?)$/i.test(sslmode || ssl || '')) return [withMode('disable')];
  if (sslmode || !ssl || /^(true|1|no-verify)$/.test(ssl) || parameters.has('sslrootcert')) return [url];
  return /^(prefer|allow)$/i.test(ssl) ? [withMode('no-verify'), withMode('disable')] : [withMode('verify-full')];
}
