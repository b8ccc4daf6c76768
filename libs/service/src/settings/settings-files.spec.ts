import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadSettingsFiles, withoutSettingsFiles } from './settings-files.js';

describe('loadSettingsFiles', () => {
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'settings-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const load = (env: NodeJS.ProcessEnv) => loadSettingsFiles(pathToFileURL(folder + sep), env);

  it('prefers the environment to .env.local, and .env.local to .env', () => {
    writeFileSync(join(folder, '.env'), 'A=3\nB=3\nC=3\nD=3');
    writeFileSync(join(folder, '.env.local'), 'A=2\nB=2\nD=2');
    const env = { A: '1', D: '' };

    const sources = load(env);

    expect(env).toEqual({ A: '1', B: '2', C: '3', D: '' });
    expect(Object.fromEntries(sources)).toEqual({ B: join(folder, '.env.local'), C: join(folder, '.env') });
  });

  it('reads a UTF-16 file as Windows PowerShell 5.1 writes it', () => {
    writeFileSync(join(folder, '.env.local'), Buffer.from('\uFEFFRESTOCK=off\r\n', 'utf16le'));
    const env = {};

    load(env);

    expect(env).toEqual({ RESTOCK: 'off' });
  });

  it.each<[string, string | Buffer]>([
    ['a line in another encoding', Buffer.concat([Buffer.from('A=1\n'), Buffer.from('RESTOCK=off\r\n', 'utf16le')])],
    ['UTF-8 appended to UTF-16', Buffer.concat([Buffer.from('\uFEFFA=1\n', 'utf16le'), Buffer.from('RESTOCK=off\n')])],
    ['a shell command', 'A=1\nset RESTOCK=off'],
  ])('loads nothing from a file that has an invalid line, and reports the line number: %s', (_, content) => {
    writeFileSync(join(folder, '.env.local'), content);
    const env = {};

    expect(() => load(env)).toThrow(/^Line 2 of .*\.env\.local is invalid/);
    expect(env).toEqual({});
  });

  it('ignores a missing .env.local, and a .env that is a folder', () => {
    mkdirSync(join(folder, '.env'));

    expect(load({}).size).toBe(0);
  });

  it('reads no .env file when the parent process has disabled settings files through the environment', () => {
    writeFileSync(join(folder, '.env.local'), 'ENGINE=etcd://127.0.0.1:2379');

    expect(load({ ...withoutSettingsFiles }).size).toBe(0);
  });
});
