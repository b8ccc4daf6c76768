import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@toystore/harness';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { probeReadiness } from '../observation/observe-service.js';
import type { ServiceKind, ServiceSpec } from '../topology/store-topology.js';
import { continueAtEndOfInput } from './pause-watch.js';
import type { ReadinessProbe } from './readiness.js';
import { serviceLogPath } from './service-log.js';
import { Supervisor } from './supervisor.js';

// The timeout is generous, because the tests start real processes and the machine may stall for seconds.
jest.setTimeout(120_000);

let folder: string;
const started: Supervisor[] = [];

beforeEach(() => void (folder = temporaryFolder()));

afterEach(() => Promise.all(started.splice(0).map((supervisor) => supervisor.killAll())));

const staysUp = `console.log('ready'); setInterval(() => {}, 1000);`;
const endsOnTerm = `process.on('SIGTERM', () => { console.log('stopping'); process.exit(0); }); ${staysUp}`;
const ignoresTerm = `process.on('SIGTERM', () => {}); ${staysUp}`;

function fakeService(name: string, script: string, kind: ServiceKind = 'order'): ServiceSpec {
  const entry = join(folder, `${name}.mjs`);
  writeFileSync(entry, script);
  const url = 'http://127.0.0.1:1';
  return { name, kind, nodeId: name, url, internalUrl: url, entry, dataDir: join(folder, name), env: {} };
}

/** A fake process counts as ready once it has logged its ready line. */
const probeLog: ReadinessProbe = (spec) => {
  const ready = readFileSync(serviceLogPath(spec.dataDir), 'utf8').includes('ready');
  return Promise.resolve(ready ? { ready } : { ready, reason: 'no ready line yet' });
};

function supervise(
  specs: readonly ServiceSpec[],
  options: Partial<ConstructorParameters<typeof Supervisor>[0]> = {},
): Supervisor {
  const supervisor = new Supervisor({ specs, probe: probeLog, ...options });
  started.push(supervisor);
  return supervisor;
}

async function runningSupervisor(script: string): Promise<{ supervisor: Supervisor; pid: number }> {
  const supervisor = supervise([fakeService('order-1', script)]);
  const { pid } = supervisor.start('order-1');
  await supervisor.waitUntilReady({ limitMs: 60_000 });
  return { supervisor, pid };
}

const stateOf = (supervisor: Supervisor): string | undefined => supervisor.services()[0]?.state;

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

/** Returns the kernel's state letter for a process (T means stopped), or undefined if it has exited or is a zombie. */
function kernelState(pid: number): string | undefined {
  // Windows has neither stopped processes nor zombies.
  if (process.platform === 'win32') return exists(pid) ? 'R' : undefined;
  if (process.platform !== 'linux')
    return /^[^Z]/.exec(spawnSync('ps', ['-o', 'state=', '-p', `${pid}`], { encoding: 'utf8' }).stdout.trim())?.[0];
  try {
    const letter = /\) (\w) /.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
    return letter === 'Z' ? undefined : letter;
  } catch (error) {
    // ESRCH means that the process was reaped between the opening and the reading of the file.
    if (['ENOENT', 'ESRCH'].includes(String((error as NodeJS.ErrnoException).code))) return undefined;
    throw error;
  }
}

describe('Supervisor', () => {
  it('reports a killed process as dead until it is started again under a new pid', async () => {
    const { supervisor, pid } = await runningSupervisor(staysUp);

    const killed = await supervisor.kill('order-1');

    expect(killed).toEqual({ name: 'order-1', pid });
    expect(supervisor.services()[0]).toMatchObject({ state: 'dead', pid: null });
    expect(exists(pid)).toBe(false);
    expect(supervisor.start('order-1').pid).not.toBe(pid);
    expect(stateOf(supervisor)).toBe('running');
  });

  it('stops a paused process in the kernel and lets it run again on resume [needs POSIX signals]', async () => {
    const { supervisor, pid } = await runningSupervisor(staysUp);

    supervisor.pause('order-1');

    expect(stateOf(supervisor)).toBe('paused');
    await until('it is paused', () => kernelState(pid) === 'T');
    supervisor.resume('order-1');
    expect(stateOf(supervisor)).toBe('running');
    await until('it has resumed', () => kernelState(pid) !== 'T');
    expect(exists(pid)).toBe(true);
  });

  it('kills a paused process [needs POSIX signals]', async () => {
    const { supervisor, pid } = await runningSupervisor(staysUp);
    supervisor.pause('order-1');

    await supervisor.kill('order-1');

    expect(stateOf(supervisor)).toBe('dead');
    expect(exists(pid)).toBe(false);
  });

  it('lets a process shut down gracefully on TERM', async () => {
    const { supervisor } = await runningSupervisor(endsOnTerm);

    await supervisor.kill('order-1', 'SIGTERM');

    expect(stateOf(supervisor)).toBe('dead');
    expect(readFileSync(serviceLogPath(join(folder, 'order-1')), 'utf8')).toContain('stopping');
  });

  it('kills a process that ignores TERM after the grace period', async () => {
    const { supervisor, pid } = await runningSupervisor(ignoresTerm);

    await supervisor.stopAll(100);

    expect(exists(pid)).toBe(false);
  });

  it('stops a paused process gracefully [needs POSIX signals]', async () => {
    const { supervisor } = await runningSupervisor(endsOnTerm);
    supervisor.pause('order-1');

    await supervisor.stopAll(60_000);

    expect(readFileSync(serviceLogPath(join(folder, 'order-1')), 'utf8')).toContain('stopping');
  });

  it('stops the frontend before the replicas and the catalog last', async () => {
    const ended = join(folder, 'ended');
    const logsItsExit = (name: string): string =>
      `import { appendFileSync } from 'node:fs'; process.on('SIGTERM', () => { appendFileSync(${JSON.stringify(ended)}, '${name} '); process.exit(0); }); ${staysUp}`;
    const supervisor = supervise([
      fakeService('catalog', logsItsExit('catalog'), 'catalog'),
      fakeService('order-1', logsItsExit('order-1'), 'order'),
      fakeService('frontend', logsItsExit('frontend'), 'frontend'),
    ]);
    supervisor.startAll();
    await supervisor.waitUntilReady({ limitMs: 60_000 });

    await supervisor.stopAll(60_000);

    expect(readFileSync(ended, 'utf8')).toBe('frontend order-1 catalog ');
  });

  it('fails immediately, with the last log lines, when a process exits during startup', async () => {
    const supervisor = supervise([fakeService('order-1', `console.error('no disk left'); process.exit(7);`)]);
    supervisor.start('order-1');

    const waiting = supervisor.waitUntilReady({ limitMs: 60_000 });

    await expect(waiting).rejects.toThrow(/order-1 ended while it was starting with exit code 7\.[^]*no disk left/);
  });

  it('reports the last readiness response of a process that is not ready in time', async () => {
    const supervisor = supervise([
      fakeService('order-1', `setInterval(() => {}, 1000); console.log('still loading');`),
    ]);
    supervisor.start('order-1');
    await until('it logs', () => readFileSync(serviceLogPath(join(folder, 'order-1')), 'utf8').includes('loading'));

    const waiting = supervisor.waitUntilReady({ limitMs: 10 });

    await expect(waiting).rejects.toMatchObject({
      code: 'not-ready',
      message: expect.stringMatching(/no ready line yet[^]*still loading/),
    });
  });

  it('fails immediately when a Nest guard rejects the readiness check with 401', async () => {
    const transport = { request: async () => ({ status: 401, headers: {}, body: Buffer.from('No API key') }) };
    const probe = () => probeReadiness({ transport } as unknown as Parameters<typeof probeReadiness>[0]);
    const supervisor = supervise([fakeService('frontend', staysUp, 'frontend')], { probe });
    supervisor.start('frontend');

    await expect(supervisor.waitUntilReady({ limitMs: 3_600_000 })).rejects.toThrow(/401 No API key\. A global guard/);
  });

  it('reports an unexpected exit, but not a requested kill', async () => {
    const reported: string[] = [];
    const supervisor = supervise([fakeService('order-1', staysUp), fakeService('order-2', staysUp)], {
      onUnexpectedExit: (name) => reported.push(name),
    });
    supervisor.startAll();
    await supervisor.waitUntilReady({ limitMs: 60_000 });

    await supervisor.kill('order-1');
    process.kill(supervisor.services()[1]?.pid ?? 0, 'SIGKILL');
    await until('the exit is reported', () => reported.length > 0);

    expect(reported).toEqual(['order-2']);
  });

  it('lists the known process names in the error for an unknown name', async () => {
    const supervisor = supervise([fakeService('order-1', staysUp), fakeService('order-2', staysUp)]);

    await expect(supervisor.kill('order-9')).rejects.toThrow(
      "There is no process named 'order-9'. Names: order-1, order-2",
    );
  });

  it("appends a restarted process's output to its existing log file", async () => {
    const { supervisor } = await runningSupervisor(staysUp);
    await supervisor.kill('order-1');

    supervisor.start('order-1');
    const log = serviceLogPath(join(folder, 'order-1'));
    await until('both starts are logged', () => readFileSync(log, 'utf8') === 'ready\nready\n');

    expect(readFileSync(log, 'utf8').split('ready')).toHaveLength(3);
  });
});

describe('the start order of a store', () => {
  it('begins with the catalog and the replica of the highest priority, and ends with the frontend', () => {
    const replicas = [fakeService('order-1', staysUp), fakeService('order-2', staysUp)];
    const supervisor = supervise([
      fakeService('frontend', staysUp, 'frontend'),
      ...replicas,
      fakeService('catalog', staysUp, 'catalog'),
    ]);

    expect(supervisor.startAll().map(({ name }) => name)).toEqual(['catalog', 'order-2', 'order-1', 'frontend']);
  });
});

describe('a store with a process that cannot start', () => {
  const others = (): readonly ServiceSpec[] => [
    fakeService('catalog', staysUp, 'catalog'),
    fakeService('frontend', staysUp, 'frontend'),
  ];
  const broken = `console.log('The log is damaged.'); process.exit(1);`;

  it('starts without that process, and reports why the process is missing', async () => {
    const supervisor = supervise([...others(), fakeService('order-1', staysUp), fakeService('order-2', broken)]);
    supervisor.startAll();

    const missing = await supervisor.waitUntilOpen({ limitMs: 60_000 });

    expect(missing).toEqual([{ name: 'order-2', why: expect.stringContaining('The log is damaged.') }]);
  });

  it("fails to start if every replica of that process's service has exited", async () => {
    const supervisor = supervise([...others(), fakeService('order-1', broken), fakeService('order-2', broken)]);
    supervisor.startAll();

    await expect(supervisor.waitUntilOpen({ limitMs: 60_000 })).rejects.toThrow(/order-1 ended .*exit code 1/);
  });

  it('reports why the replicas are not ready, rather than blaming the frontend that waits for them', async () => {
    const specs = [
      fakeService('frontend', staysUp, 'frontend'),
      fakeService('order-1', staysUp),
      fakeService('catalog', staysUp, 'catalog'),
    ];
    // The replicas' probes are delayed, so that the frontend times out first.
    const probe: ReadinessProbe = async ({ kind }) => {
      if (kind === 'order') await sleep(1000);
      return kind === 'catalog' ? { ready: true } : { ready: false, reason: 'no leader' };
    };
    const supervisor = supervise(specs, { probe });
    supervisor.startAll();

    await expect(supervisor.waitUntilOpen({ limitMs: 200 })).rejects.toThrow(/order-1 was not ready/);
  });
});

describe("the orphan guard, a script that is preloaded into the supervisor's child processes", () => {
  it.each([
    { title: 'a process that ends on TERM', script: endsOnTerm, paused: false },
    { title: 'a process that ignores TERM', script: ignoresTerm, paused: false },
    { title: 'a paused process [needs POSIX signals]', script: staysUp, paused: true },
  ])('ends $title when its supervisor is killed', async ({ script, paused }) => {
    const guard = new URL('../../preload/orphan-guard.mjs', import.meta.url).href;
    const service = join(folder, 'service.mjs');
    writeFileSync(service, script);
    // A stand-in supervisor to kill. Like the real one, it makes its child exit with it, even if the child is paused.
    const lab = join(folder, 'lab.mjs');
    writeFileSync(
      lab,
      `import { spawn } from 'node:child_process';
       const child = spawn(process.execPath, ['--import', ${JSON.stringify(guard)}, ${JSON.stringify(service)}], { stdio: ['ignore', 'pipe', 'inherit', 'ipc'], detached: true });
       child.stdout.once('data', () => {
         if (${paused}) {
           spawn('/bin/sh', ['-c', ${JSON.stringify(continueAtEndOfInput)}, 'pause-watch', String(child.pid)], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
           child.kill('SIGSTOP');
         }
         process.stdout.write(String(child.pid));
       });
       setInterval(() => {}, 1000);`,
    );
    const parent = spawn(process.execPath, [lab], { stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      const [output] = (await once(parent.stdout, 'data')) as [Buffer];
      const pid = Number(output.toString());
      expect(exists(pid)).toBe(true);

      parent.kill('SIGKILL');

      await until('it has exited', () => kernelState(pid) === undefined);
    } finally {
      parent.kill('SIGKILL');
    }
  });
});

describe('a store whose leading order replica started before the catalog service', () => {
  it.each(['waitUntilReady', 'waitUntilOpen'] as const)(
    'is not reported as ready by %s until the leader has reached the catalog',
    async (wait) => {
      let polls = 0;
      const specs = (['catalog', 'order', 'frontend'] as const).map((kind) => fakeService(kind, staysUp, kind));
      const probe: ReadinessProbe = async ({ kind }) => ({
        ready: true,
        awaitsCatalog: kind === 'order' && ++polls < 3,
      });
      const supervisor = supervise(specs, { probe });
      supervisor.startAll();

      await supervisor[wait]({ limitMs: 60_000 });

      expect(polls).toBe(3);
    },
  );
});

describe('the housekeeping of a Supervisor [needs POSIX file modes]', () => {
  const logsOften = `${staysUp} setInterval(() => console.log('tick'), 10);`;

  async function reportingSupervisor(): Promise<{ supervisor: Supervisor; dataDir: string; notices: string[] }> {
    const notices: string[] = [];
    const spec = fakeService('order-1', logsOften);
    const supervisor = supervise([spec], { onNotice: (notice) => notices.push(notice) });
    supervisor.start('order-1');
    await supervisor.waitUntilReady({ limitMs: 60_000 });
    return { supervisor, dataDir: spec.dataDir, notices };
  }

  it('resumes logging after the data folder of a running process was deleted', async () => {
    const { supervisor, dataDir, notices } = await reportingSupervisor();
    const log = serviceLogPath(dataDir);

    rmSync(dataDir, { recursive: true });

    await until('logging has resumed', () => existsSync(log) && readFileSync(log, 'utf8').includes('tick'));
    expect([stateOf(supervisor), notices]).toEqual(['running', []]);
  });

  it('reports each failure once, and still notices the exit, if the data folder cannot be created again', async () => {
    const { supervisor, dataDir, notices } = await reportingSupervisor();

    rmSync(dataDir, { recursive: true });
    writeFileSync(dataDir, 'not a folder');
    await until('the failure is reported', () => notices.length > 0);
    expect(stateOf(supervisor)).toBe('running');
    await supervisor.kill('order-1');

    expect(stateOf(supervisor)).toBe('dead');
    expect(notices.filter((notice) => notice.startsWith('Logging cannot resume'))).toHaveLength(1);
    await expect(supervisor.waitUntilReady({ limitMs: 60_000 })).rejects.toThrow(/ended .*The log cannot be read/s);
  });

  it('supervises a process whose pid file can be neither written nor removed', async () => {
    mkdirSync(join(folder, 'order-1', 'service.pid'), { recursive: true });

    const { supervisor, notices } = await reportingSupervisor();
    await supervisor.kill('order-1');

    expect(stateOf(supervisor)).toBe('dead');
    expect(notices).toEqual([
      expect.stringContaining('cannot be written'),
      expect.stringContaining('cannot be removed'),
    ]);
  });
});
