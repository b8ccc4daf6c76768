import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';

const workspace = join(import.meta.dirname, '../../../../');
const readJson = <T>(...path: string[]) => JSON.parse(readFileSync(join(workspace, ...path), 'utf8')) as T;

describe('the npm scripts', () => {
  it('use only syntax and programs that both sh and cmd.exe have', () => {
    const lockfile = readJson<{ packages: object }>('package-lock.json');
    const folders = Object.keys(lockfile.packages).filter((folder) => !folder.includes('node_modules'));
    const commands = folders
      .flatMap((folder) =>
        Object.values(readJson<{ scripts?: Record<string, string> }>(folder, 'package.json').scripts ?? {}),
      )
      .flatMap((script) => script.split(' && '));

    // On Windows, `exec` is the file exec.cmd. `npm run prove` may use bash, because on platforms other than Linux it
    // stops with a message first.
    const portable = /^(exec node|node|npm|nx|prettier)( [\w./:=-]+)+$|^bash \.ci\/prove$/;

    expect(commands).toContain('node tools/workspace/test.mjs');
    expect(commands.filter((command) => !portable.test(command))).toEqual([]);
  });

  it('install exec.cmd into node_modules/.bin, so that cmd.exe finds it without searching the working directory', () => {
    const clone = mkdtempSync(join(tmpdir(), 'toystore-prepare-'));
    try {
      for (const file of ['package.json', 'exec.cmd', 'tools/workspace/install-exec.mjs', 'tools/packing/prepare.mjs'])
        cpSync(join(workspace, file), join(clone, file));

      const { status } = spawnSync('npm run prepare', { cwd: clone, shell: true });

      expect(status).toBe(0);
      expect(readFileSync(join(clone, 'node_modules/.bin/exec.cmd'), 'utf8')).toContain('@%*');
    } finally {
      rmSync(clone, { recursive: true });
    }
  });
});
