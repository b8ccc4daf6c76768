import type { EtcdOptions } from '@quorumkit/leader/etcd';
import type { EngineAccess } from './engine-access.js';

/**
 * Builds the arguments of `etcd()`. In a store's settings, the etcd address may include a user and a password, like a
 * PostgreSQL URL.
 *
 * @throws `TypeError` if a password is set without a user, or if certificates are set for an address without TLS.
 */
export function etcdArgumentsOf(address: string, access: EngineAccess): [url: string, options: EtcdOptions] {
  const { engineUser, enginePassword, enginePasswordFile, engineCaFile, engineCertFile, engineKeyFile } = access;
  // The credentials extend to the last @ of the address. Splitting at an earlier @ could make part of the password
  // appear as a host in an error message.
  const [, scheme = '', login = '', hosts = ''] = /^(\w+:\/\/)(?:(.*)@)?(.*)$/s.exec(address.trim()) ?? [];
  const [user = '', ...rest] = login.split(':');
  const username = engineUser ?? decoded(user);
  const password = enginePassword ?? (enginePasswordFile === undefined ? decoded(rest.join(':')) : undefined);
  if (username === '' && password !== '')
    throw new TypeError('A password for etcd is set without a user. Set ENGINE_USER as well.');
  const files = { caFile: engineCaFile, certFile: engineCertFile, keyFile: engineKeyFile };
  const tls = Object.fromEntries(Object.entries(files).filter(([, file]) => file !== undefined));
  // Certificates show that the operator expects encryption. Without TLS, the password would be sent in plain text.
  if (Object.keys(tls).length > 0 && scheme !== 'etcds://')
    throw new TypeError('Certificates for etcd are set, but its address does not use TLS. Use etcds:// in ENGINE.');
  const credentials =
    password === undefined ? { username, passwordFile: enginePasswordFile as string } : { username, password };
  return [`${scheme}${hosts}`, { tls, ...(username !== '' && { credentials }) }];
}

/** Decodes percent-encoding. A string with an invalid escape sequence is returned unchanged. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
