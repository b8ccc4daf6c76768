import { readOptionFile } from './option-file.js';

/** The name and password of an etcd user. */
export interface EtcdCredentials {
  readonly username: string;
  readonly password: string;
}

/**
 * Credentials whose password is in a file. The file is read each time etcd requires the password, so a changed password
 * takes effect without a restart.
 */
export interface EtcdPasswordFile {
  readonly username: string;
  readonly passwordFile: string;
}

/**
 * @throws TypeError if the username or the password is missing, for example because an environment variable is not set.
 */
export function checkCredentials(credentials: EtcdCredentials | EtcdPasswordFile): void {
  const { username, ...secret } = credentials;
  const [value] = Object.values(secret) as readonly unknown[];
  if ([username, value].every((part) => typeof part === 'string' && part !== '')) return;
  throw new TypeError(
    'The credentials for etcd must have a username and either a password or a passwordFile. Is an environment variable missing?',
  );
}

export function passwordOf(credentials: EtcdCredentials | EtcdPasswordFile): string {
  if ('password' in credentials) return credentials.password;
  const bytes = readOptionFile('credentials.passwordFile', credentials.passwordFile);
  // Windows PowerShell 5.1 writes files in UTF-16, so the byte-order mark selects the encoding. `TextDecoder` removes
  // the mark, also in UTF-8.
  const mark = bytes.toString('hex', 0, 2);
  const text = new TextDecoder(mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8').decode(bytes);
  // Editors and `echo` append a newline, which is not part of the password.
  return text.replace(/\r?\n$/, '');
}
