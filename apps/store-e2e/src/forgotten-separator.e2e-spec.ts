import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { workspace } from './task-graph.js';

let checkout: string;

// The real npm runs the real scripts. Each program only prints its arguments, so that the test sees what arrives.
beforeAll(() => {
  checkout = mkdtempSync(join(tmpdir(), 'toystore-separator-'));
  for (const path of ['tools/workspace', 'docs/reference/commands.md', '.npmrc'])
    cpSync(join(workspace, path), join(checkout, path), { recursive: true });
  const { scripts } = JSON.parse(readFileSync(join(workspace, 'package.json'), 'utf8')) as { scripts: object };
  const wrapper = 'npm start -- --port $npm_config_port';
  writeFileSync(join(checkout, 'package.json'), JSON.stringify({ scripts: { ...scripts, wrapper } }));
  writeFileSync(join(checkout, 'tools/workspace/build.mjs'), '');
  for (const project of ['tools/lab', 'tools/bench', 'tools/simulate', 'apps/client']) {
    mkdirSync(join(checkout, project, 'dist'), { recursive: true });
    writeFileSync(join(checkout, project, 'dist/main.js'), `console.log('ran:' + process.argv.slice(2).join('|'))`);
  }
});

afterAll(() => rmSync(checkout, { recursive: true }));

function run(line: string) {
  const env = { PATH: process.env['PATH'], HOME: checkout, npm_config_update_notifier: 'false' };
  const { status, stdout, stderr } = spawnSync(line, { cwd: checkout, shell: true, encoding: 'utf8', env });
  return { status, stderr, received: /^ran:(.*)/m.exec(stdout)?.[1] };
}

describe('an npm script without -- before its options [needs a POSIX shell]', () => {
  it.each([
    ['npm run client --prob=0', '--prob|0'],
    ['npm run client --probability 0', '--probability|0'],
    ['npm run client --prob 0 -- --clients 2', '--prob|0|--clients|2'],
    ['npm start --currency EUR --no-restock --port 9000', 'up|--currency|EUR|--no-restock|--port|9000'],
    ['npm start --engine etcd://127.0.0.1:1', 'up|--engine|etcd://127.0.0.1:1'],
    [`npm start --toys "Ada's \\$5 toys.csv"`, `up|--toys|Ada's $5 toys.csv`],
    ['npm run --silent lab status --json', 'status|--json'],
    ['npm run lab import --replace a.jsonl --dry-run', 'import|--replace|a.jsonl|--dry-run'],
    ['npm run lab toys import a.csv --only a=b --ignore c', 'toys|import|a.csv|--only|a=b|--ignore|c'],
    ['npm run lab toys import a.csv --only a=b -- --json', 'toys|import|a.csv|--only|a=b|--json'],
    ['npm run lab export a.jsonl --offline', 'export|a.jsonl|--offline'],
    ['npm run lab fault order-1 --ms 50', 'fault|order-1|--ms|50'],
    ['npm run bench compare --only orders', 'compare|--only|orders'],
    ['npm run chaos --seconds=5', 'chaos|--seconds|5'],
    ['npm run simulate raft --seed 3', 'raft|--seed|3'],
    ['npm run lab status --max-old-space-size=4096 --json', 'status|--json'],
    ['npm run chaos --watch', 'chaos|--watch'],
    ['npm_config_logs_max=0 npm start --currency EUR --no-restock', 'up|--currency=EUR|--no-restock'],
    ['npm_config_logs_max=0 npm run lab toys import a.csv --dry-run', 'toys|import|a.csv|--dry-run'],
  ])('runs nothing, and prints a line that passes them on: %s', (line, expected) => {
    const { status, stderr, received } = run(line);

    expect({ status, received }).toEqual({ status: 2, received: undefined });
    expect(stderr).toContain('nothing was changed');
    expect(run(/^ {2}(npm .*)/m.exec(stderr)?.[1] ?? 'false').received).toBe(expected);
  });

  it.each([
    ['npm run lab status', 'status'],
    ['npm run -s lab status --offline --no-color --loglevel warn --if-present', 'status'],
    ['npm run --offline lab -- export a.jsonl', 'export|a.jsonl'],
    ['npm start --prefix . --ignore-scripts --scripts-prepend-node-path=auto', 'up'],
    ['npm_config_offline=true npm_config_json=true npm_config_env=x npm run lab export a.jsonl', 'export|a.jsonl'],
    ['npm_config_logs_max=0 npm_config_target=22 npm run client --offline', ''],
    ['npm run lab --max-old-space-size=4096 -- status', 'status'],
    ['npm start --max_old_space_size=4096 --no-warnings --enable-source-maps', 'up'],
    ['npm run wrapper --port=9000', 'up|--port|9000'],
  ])('runs if all of them are meant for npm: %s', (line, received) => {
    expect(run(line)).toMatchObject({ status: 0, received });
  });

  it.each([
    ['npm run client', 'npm run client --prob=0', 0, { status: 0, received: '' }],
    ['npm run client --prob=0', 'npm run client', 0, { status: 2, received: undefined }],
    ['npm run lab status --json', 'npm run lab status --json', 0, { status: 2, received: undefined }],
    ['npm start --datadir=x', 'npm start', 60, { status: 2, received: undefined }],
  ])('judges %s by its own options while %s has run for %i s', (line, other, ageSeconds, expected) => {
    const logs = mkdtempSync(join(checkout, 'logs-'));
    run(`npm_config_logs_dir=${logs} ${other}`);
    // This is the log of a command that has not ended, and its name sorts last.
    const log = readFileSync(join(logs, readdirSync(logs)[0] as string), 'utf8');
    writeFileSync(join(logs, '9999-debug-0.log'), log.replace(/^\d+ verbose exit [^]*/m, ''));
    utimesSync(join(logs, '9999-debug-0.log'), 0, Date.now() / 1000 - ageSeconds);

    expect(run(`npm_config_logs_dir=${logs} ${line}`)).toMatchObject(expected);
  });
});
