import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { passwordOf } from './etcd-credentials.js';
import { temporaryFolder } from '../../../test/after-test.js';

describe('a password file for etcd', () => {
  let folder: string;
  beforeEach(async () => void (folder = await temporaryFolder('etcd-password-')));

  it.each([
    ['UTF-8', Buffer.from(' sésame\n')],
    ['UTF-8 with a byte-order mark', Buffer.from('\uFEFF sésame\r\n')],
    ['UTF-16', Buffer.from('\uFEFF sésame\r\n', 'utf16le')],
    ['big-endian UTF-16', Buffer.from('\uFEFF sésame', 'utf16le').swap16()],
  ])('is read correctly when it is encoded as %s', (_, bytes) => {
    const passwordFile = join(folder, 'password');
    writeFileSync(passwordFile, bytes);

    expect(passwordOf({ username: 'app', passwordFile })).toBe(' sésame');
  });
});
