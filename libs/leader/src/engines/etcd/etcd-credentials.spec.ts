import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { passwordOf } from './etcd-credentials.js';

describe('a password file for etcd', () => {
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'etcd-password-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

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
