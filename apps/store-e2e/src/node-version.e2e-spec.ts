import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { workspace } from './task-graph.js';

const checkout = mkdtempSync(join(tmpdir(), 'toystore-node-version-'));
copyFileSync(join(workspace, 'package.json'), join(checkout, 'package.json'));

afterAll(() => rmSync(checkout, { recursive: true }));

/** Runs the real npm in a process that reports another version of Node.js. */
function npmOn(version: string, args: readonly string[]) {
  const preload = join(checkout, 'version.cjs');
  writeFileSync(preload, `Object.defineProperty(process, 'version', { value: '${version}' });`);
  const env = { PATH: process.env['PATH'], HOME: checkout, NODE_OPTIONS: `--require ${preload}` };
  return spawnSync('npm', [...args, '--no-update-notifier'], { cwd: checkout, encoding: 'utf8', env });
}

describe('npm in a checkout', () => {
  it.each(['ci', 'run build'])('stops "npm %s" on an older Node.js, and names the required version', (command) => {
    const { status, stderr } = npmOn('v24.16.0', command.split(' '));

    expect(status).toBe(1);
    expect(stderr).toMatch(/EBADDEVENGINES.*">=26\.0\.0" does not match "v24\.16\.0"/);
  });

  it.each(['v26.0.0', 'v28.1.0'])('runs scripts on Node.js %s', (version) => {
    expect(npmOn(version, ['run', 'env']).status).toBe(0);
  });
});
