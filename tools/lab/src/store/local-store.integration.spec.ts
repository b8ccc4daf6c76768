import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { OrderAudit } from '@toystore/contracts';
import { MemoryTransport, type PeerAnswer } from '@toystore/contracts/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { ServicePeers } from '../observation/service-peers.js';
import { Supervisor } from '../supervision/supervisor.js';
import { storeTopology, type ServiceSpec } from '../topology/store-topology.js';
import { LocalStore } from './local-store.js';
import { runCommand } from './run-command.js';

// The timeout is generous, because the tests start real processes and the machine may stall for seconds.
jest.setTimeout(120_000);

let folder: string;
let store: LocalStore;
let releases: number;
let isUp: (name: string) => boolean;
/** The role that each replica reports. A replica without a role does not respond. */
let roles: Record<string, string | undefined>;

function auditOf(replica: string, role: string): OrderAudit {
  return {
    replica,
    role,
    term: 3,
    leader: null,
    lastLogIndex: 4,
    commitIndex: 4,
    appliedIndex: 4,
    orders: 2,
    openIntents: 0,
    settledThrough: 4,
    hash: 'aa',
    soldDigest: '0000000000000000',
    soldByProduct: [],
  };
}

function respondAs(name: string, path: string): PeerAnswer {
  const role = roles[name];
  if (path === '/leader/status' && name === 'catalog')
    return {
      kind: 'answer',
      status: 200,
      json: { role: 'leader', term: 9, lastLogIndex: 7, commitIndex: 7, appliedIndex: 7, digest: 'cc' },
    };
  if (path === '/leader/status' && role !== undefined)
    return { kind: 'answer', status: 200, json: { role, obstacle: { kind: 'diskFull', why: 'its disk is full' } } };
  return path === '/audit' && role !== undefined
    ? { kind: 'answer', status: 200, json: auditOf(name, role) }
    : { kind: 'stay_silent' };
}

beforeEach(() => {
  folder = temporaryFolder();
  const script = join(folder, 'service.mjs');
  writeFileSync(script, 'setInterval(() => {}, 1000);');
  const specs = storeTopology({ basePort: 8080, dataDir: folder, repoRoot: folder }).map((spec): ServiceSpec => ({
    ...spec,
    entry: script,
  }));
  const peers = new ServicePeers(specs, ({ name }) => new MemoryTransport(({ path }) => respondAs(name, path), name));
  const supervisor = new Supervisor({
    specs,
    probe: ({ name }) =>
      Promise.resolve(isUp(name) ? { ready: true } : { ready: false, reason: 'the connection was refused' }),
  });
  isUp = (name) => stateOf(name) === 'running';
  roles = { 'order-1': 'follower', 'order-2': 'follower', 'order-3': 'leader' };
  releases = 0;
  store = new LocalStore({
    dataDir: folder,
    urls: ['http://127.0.0.1:8080'],
    pageUrls: ['http://127.0.0.1:8080/lab'],
    supervisor,
    peers,
    release: () => Promise.resolve(void (releases += 1)),
  });
  supervisor.startAll();
});

afterEach(() => store.stop());

const stateOf = (name: string) => store.services.find((service) => service.name === name)?.state;

describe('LocalStore, which controls the processes of a local toy store cluster', () => {
  it('kills the current leader and reports it as dead, with empty status fields', async () => {
    const { name } = await store.kill('leader');

    expect(name).toBe('order-3');
    expect(stateOf('order-3')).toBe('dead');
    const { leader, services } = await store.status();
    expect(leader).toBeNull();
    expect(services.find((service) => service.name === 'order-3')).toMatchObject({
      state: 'dead',
      pid: null,
      role: null,
      hash: null,
    });
    expect(services.find((service) => service.name === 'order-1')).toMatchObject({
      state: 'running',
      role: 'follower',
      orders: 2,
      hash: 'aa',
      obstacle: 'its disk is full',
    });
  });

  it('pauses the current leader [needs POSIX signals]', async () => {
    expect(await store.pause('leader')).toMatchObject({ name: 'order-3' });
    expect(stateOf('order-3')).toBe('paused');
    store.resume('order-3');
    expect(stateOf('order-3')).toBe('running');
  });

  it('waits for the end of an election before it kills the leader', async () => {
    roles['order-3'] = 'candidate';
    const killing = store.kill('leader');
    roles['order-2'] = 'leader';

    expect(await killing).toMatchObject({ name: 'order-2' });
  });

  it('fails when no leader is elected in time, and suggests a name only if the command takes one', async () => {
    roles['order-3'] = 'candidate';
    const failure = (advice: string) => ({ code: 'no-leader', message: expect.stringContaining(`3 s. ${advice}`) });

    await Promise.all([
      expect(store.kill('leader')).rejects.toMatchObject(failure('Name a process')),
      expect(store.export(join(folder, 'shop.toystore'))).rejects.toMatchObject(failure('Find the cause')),
    ]);
  });

  it('reports the log position of an unreplicated catalog, but no Raft role', async () => {
    const { services } = await store.status();

    expect(services.find(({ kind }) => kind === 'catalog')).toMatchObject({
      role: null,
      term: 9,
      appliedIndex: 7,
      hash: 'cc',
    });
  });

  it('fails verify() and lists the replicas that it could not check because they are dead or paused [needs POSIX signals]', async () => {
    await store.kill('order-1');
    await store.pause('order-2');

    const { ok, unchecked } = await store.verify({ restWaitMs: 0 });

    expect({ ok, unchecked }).toEqual({
      ok: false,
      unchecked: [
        { name: 'order-1', state: 'dead' },
        { name: 'order-2', state: 'paused' },
      ],
    });
  });

  it('restarts every dead process, and no other, when startDead() is called', async () => {
    await store.kill('order-1');
    await store.kill('catalog');

    expect(store.startDead().map(({ name }) => name)).toEqual(['catalog', 'order-1']);
    expect(store.startDead()).toEqual([]);
  });

  it('reports empty status fields for a running process that does not respond', async () => {
    roles['order-2'] = undefined;

    const { services } = await store.status();

    expect(services.find(({ name }) => name === 'order-2')).toMatchObject({ state: 'running', role: null, term: null });
  });

  it('releases the data folder only once when stop() is called twice, leaves no process running, and rejects a later start()', async () => {
    await Promise.all([store.stop(), store.stop()]);
    await store.stopped;

    expect(store.services.every(({ state }) => state === 'dead')).toBe(true);
    expect(releases).toBe(1);
    expect(() => store.start('order-1')).toThrow(/being stopped/);
  });
});

describe('LocalStore.stopNow', () => {
  it('kills a process that a graceful stop is still waiting for', async () => {
    await store.kill('catalog');
    writeFileSync(
      join(folder, 'service.mjs'),
      `process.on('SIGTERM', () => {}); console.log('deaf'); setInterval(() => {}, 1000);`,
    );
    store.start('catalog');
    while (!readFileSync(join(folder, 'catalog', 'service.log'), 'utf8').includes('deaf')) await sleep(20);
    const stopping = store.stop({ graceMs: 600_000 });

    await store.stopNow();
    await stopping;

    expect(store.services.every(({ state }) => state === 'dead')).toBe(true);
  });
});

describe('a LocalStore that was started without --faults', () => {
  it.each([
    ['cut', () => store.cut('order-1', 'order-2')],
    ['heal', () => store.heal()],
  ])('rejects the partition command %s, and explains how to enable fault injection', async (_, command) => {
    await expect(command()).rejects.toMatchObject({
      code: 'not-available',
      exitCode: 2,
      message: expect.stringContaining('npm start -- --faults'),
    });
    expect((await store.status()).cut).toEqual([]);
  });
});

describe('runCommand', () => {
  it('responds to kill, start, pause and resume with the name and pid of the process [needs POSIX signals]', async () => {
    for (const kind of ['pause', 'resume'] as const) {
      expect(await runCommand(store, { kind, name: 'order-1' })).toEqual({ name: 'order-1', pid: expect.any(Number) });
    }
    expect(await runCommand(store, { kind: 'kill', name: 'order-1', signal: 'SIGKILL' })).toEqual({
      name: 'order-1',
      pid: expect.any(Number),
    });
    expect(await runCommand(store, { kind: 'start', name: 'order-1' })).toEqual({
      name: 'order-1',
      pid: expect.any(Number),
    });
  });

  it.each([{ kind: 'start', name: 'order-1' }, { kind: 'start' }, { kind: 'mend' }] as const)(
    'fails with the log output of a process that exits immediately after being started (command: %j)',
    async (command) => {
      await store.kill('order-1');
      writeFileSync(join(folder, 'service.mjs'), `console.error('The log is damaged.'); process.exit(1);`);
      isUp = () => false;

      await expect(runCommand(store, command)).rejects.toMatchObject({
        code: 'start-failed',
        message: expect.stringMatching(/order-1 ended .* exit code 1.*The log is damaged/s),
      });
    },
  );

  it('responds to the down command before the processes have stopped', async () => {
    expect(await runCommand(store, { kind: 'down' })).toEqual({ pid: process.pid });
    await store.stopped;
    expect(stateOf('catalog')).toBe('dead');
  });
});
