import { chmod, mkdtemp, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { ClusterSecretError, loadClusterSecret } from './cluster-secret.js';

describe('loadClusterSecret', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'cluster-secret-'));
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  it('creates an owner-only secret file, and its folder if necessary [needs POSIX file modes]', async () => {
    const file = join(folder, 'var', 'cluster-secret');

    const secret = await loadClusterSecret({ file });

    expect(secret.length).toBeGreaterThanOrEqual(64);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
  });

  it('gives concurrently starting processes the same secret and leaves no temporary files', async () => {
    const file = join(folder, 'cluster-secret');

    const secrets = await Promise.all(Array.from({ length: 20 }, () => loadClusterSecret({ file })));

    expect(new Set(secrets).size).toBe(1);
    expect(await readdir(folder)).toEqual(['cluster-secret']);
  });

  it('strips a UTF-8 byte-order mark, but only warns about a UTF-16 file, because converting it would change the secret during an upgrade', async () => {
    const [utf8, utf16] = [join(folder, 'utf8'), join(folder, 'utf16')];
    const secret = 's'.repeat(32);
    await writeFile(utf8, `\uFEFF${secret}\r\n`, { mode: 0o600 });
    await writeFile(utf16, `\uFEFF${secret}`, { mode: 0o600, encoding: 'utf16le' });
    const warnings: string[] = [];

    expect(await loadClusterSecret({ file: utf8 })).toBe(secret);
    expect(await loadClusterSecret({ file: utf16, warn: (text) => warnings.push(text) })).toBe(
      `\uFFFD\uFFFD${'s\0'.repeat(32)}`,
    );
    expect(warnings).toContainEqual(expect.stringContaining('UTF-16'));
  });

  it('returns the existing secret when the file already exists', async () => {
    const file = join(folder, 'cluster-secret');
    const first = await loadClusterSecret({ file });

    expect(await loadClusterSecret({ file })).toBe(first);
  });

  it('prefers the secret in the environment and creates no file', async () => {
    const secret = await loadClusterSecret({ secret: 'e'.repeat(32), file: join(folder, 'cluster-secret') });

    expect(secret).toBe('e'.repeat(32));
    expect(await readdir(folder)).toEqual([]);
  });

  it('warns when other users can read the file [needs POSIX file modes]', async () => {
    const file = join(folder, 'cluster-secret');
    await writeFile(file, 's'.repeat(40));
    await chmod(file, 0o644);
    const warnings: string[] = [];

    await loadClusterSecret({ file, warn: (message) => warnings.push(message) });

    expect(warnings).toEqual([expect.stringContaining('chmod 600')]);
    expect(warnings.join()).not.toContain('sss');
  });

  it('rejects a secret that is too short, without showing it', async () => {
    const file = join(folder, 'cluster-secret');
    await writeFile(file, 'hunter2', { mode: 0o600 });

    await expect(loadClusterSecret({ file })).rejects.toThrow(ClusterSecretError);
    await expect(loadClusterSecret({ file })).rejects.not.toThrow(/hunter2/);
  });

  it('reports the cause when the folder of the secret file cannot be created [needs symbolic links]', async () => {
    const nowhere = join(folder, 'nowhere');
    await symlink(join(folder, 'missing', 'volume'), nowhere);

    const loading = loadClusterSecret({ file: join(nowhere, 'var', 'cluster-secret') });

    await expect(loading).rejects.toThrow(ClusterSecretError);
    await expect(loading).rejects.toThrow(/folder cannot be created.*nowhere/);
  });

  it('reports the cause when the file cannot be read', async () => {
    await expect(loadClusterSecret({ file: folder })).rejects.toThrow(/cannot be read/);
  });
});
