// Rehearses a release: publishes every package to a temporary registry on the loopback interface, installs the packages
// from it into an empty project, and runs them. Nothing is published anywhere else.
import assert from 'node:assert/strict';
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const checkout = join(import.meta.dirname, '../..');
const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
const folder = mkdtempSync(join(tmpdir(), 'toystore-release-'));
const run = (cwd, command, env) => execSync(command, { cwd, stdio: 'inherit', env: { ...process.env, ...env } });

/** The source of the smoke test: a leader is elected and runs a job, which reads twice through the cache. */
const application = `
  require('reflect-metadata');
  const { Module } = require('@nestjs/common');
  const { NestFactory } = require('@nestjs/core');
  const { CoherentCache, CoherentCacheModule } = require('@quorumkit/cache');
  const { LeaderInterval, LeaderModule } = require('@quorumkit/leader');

  let ran;
  class Jobs { tick() { ran(); } }
  LeaderInterval(100)(Jobs.prototype, 'tick', Object.getOwnPropertyDescriptor(Jobs.prototype, 'tick'));
  class AppModule {}
  const leader = LeaderModule.forRoot({ members: [{ id: 'a', url: 'http://127.0.0.1:' + process.argv[2] }] });
  Module({ imports: [leader, CoherentCacheModule.forRoot({ instances: 'one' })], providers: [Jobs] })(AppModule);

  (async () => {
    const hasRun = new Promise((resolve) => (ran = resolve));
    const app = await NestFactory.create(AppModule, { logger: ['error'] });
    await app.listen(process.argv[2], '127.0.0.1');
    await hasRun;
    let loads = 0;
    for (const _ of [1, 2]) await app.get(CoherentCache).wrap('toys/tux', async () => ++loads);
    await Promise.all([import('@quorumkit/leader'), import('@quorumkit/cache'), import('@quorumkit/raft')]);
    await app.close();
    console.log('job ran, loads: ' + loads);
  })();`;

let registry;
try {
  const address = `127.0.0.1:${await freePort()}`;
  const scopes = ['@quorumkit', '@toystore'].map((scope) => `${scope}:registry=http://${address}/\n`).join('');
  registry = await startRegistry(address);

  // This file replaces the user's own npm settings, so that npm knows no other registry and no real token.
  const settings = join(folder, 'publish.npmrc');
  writeFileSync(settings, `registry=http://${address}/\n${scopes}//${address}/:_authToken=rehearsal\n`);
  run(checkout, `npx nx release publish --registry http://${address}/`, {
    npm_config_userconfig: settings,
    NPM_CONFIG_USERCONFIG: settings,
  });

  const project = emptyProject('application');
  writeFileSync(join(project, '.npmrc'), scopes);
  writeFileSync(join(project, 'main.cjs'), application);
  run(
    project,
    'npm install @quorumkit/leader @quorumkit/cache @toystore/client @toystore/service @nestjs/platform-express',
  );
  const output = (command) => execSync(command, { cwd: project, encoding: 'utf8', timeout: 120_000 });
  assert.equal(output(`node main.cjs ${await freePort()}`), 'job ran, loads: 1\n');
  assert.match(output('npx --no toystore-client -- --help'), /Usage: toystore-client/);
  for (const name of ['@quorumkit/leader', '@quorumkit/raft', '@quorumkit/cache', '@toystore/client'])
    assert.equal(
      JSON.parse(readFileSync(join(project, 'node_modules', name, 'package.json'), 'utf8')).version,
      version,
    );
  console.log(`Version ${version} was published to the temporary registry, installed from it and run.`);
} finally {
  if (registry?.kill()) await once(registry, 'exit');
  rmSync(folder, { recursive: true, force: true });
}

/** Starts Verdaccio without an upstream registry. */
async function startRegistry(address) {
  const cwd = emptyProject('registry');
  run(cwd, 'npm install --no-audit --no-fund --loglevel=error verdaccio@6.2.9');
  const config = {
    storage: './storage',
    web: { enable: false },
    packages: { '**': { access: '$all', publish: '$all' } },
    log: { type: 'stdout', level: 'error' },
  };
  writeFileSync(join(cwd, 'config.yaml'), JSON.stringify(config));
  const args = ['node_modules/verdaccio/bin/verdaccio', '--config', 'config.yaml', '--listen', address];
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  // Verdaccio sends a message when it listens.
  await Promise.race([once(child, 'message'), once(child, 'exit')]);
  assert.equal(child.exitCode, null, 'The temporary registry did not start. Nothing was published.');
  return child;
}

function emptyProject(name) {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "private": true }\n');
  return project;
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}
