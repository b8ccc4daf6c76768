import { join } from 'node:path';
import { describe, expect, it, jest } from '@jest/globals';
import { StoreInUseError } from '../errors.js';
import type { FileOps } from '../file-ops.js';
import { FaultyFileOps } from '../testing/faulty-file-ops.js';
import { seededRandom } from '../../../test/log-store/seeded-random.js';
import { SimulatedDisk } from '../../../test/log-store/simulated-disk.js';
import { takeFolderLock } from './folder-lock.js';
import type { FolderLock } from './folder-lock.js';
import type { ProcessTable } from './process-table.js';

// These tests run thousands of scenarios, which takes seconds on an idle machine and much longer on a busy one.
jest.setTimeout(120_000);

/** Simulates the processes on one machine, by pid. The test controls which of them are alive. */
class Machine {
  readonly disk = new SimulatedDisk();
  readonly dead = new Set<number>();
  readonly kernelLocks = new Map<string, Container>();

  table(pid: number, host = 'here', boot = 'one'): ProcessTable {
    return {
      self: () => ({ pid, host, started: `${pid}`, boot }),
      look: (other) => (this.dead.has(other) ? { kind: 'gone' } : { kind: 'running', started: `${other}` }),
    };
  }

  take(pid: number, files: FileOps = this.disk, processes: ProcessTable = this.table(pid)): Promise<FolderLock> {
    return takeFolderLock({ files, processes, folder: '/data', name: 'log' });
  }

  lockFiles(): string[] {
    return [...this.disk.contents().keys()].filter((path) => path.includes('.lock-'));
  }
}

/** Simulates a process in its own container, where it has pid 1 and sees no other processes. */
class Container {
  constructor(
    private readonly machine: Machine,
    private readonly name: string,
  ) {}

  table(): ProcessTable {
    const { kernelLocks } = this.machine;
    return {
      ...this.machine.table(1, this.name),
      self: () => ({ pid: 1, host: this.name, started: this.name, boot: 'one', pidSpace: this.name }),
      takeKernelLock: (path) => {
        // The locked temporary file gets its final name later, and keeps its OS lock. Record the lock by that name.
        const file = path.replace(/\..{36}\.tmp$/, '');
        kernelLocks.set(file, this);
        return Promise.resolve({ release: () => Promise.resolve(void kernelLocks.delete(file)) });
      },
      queryKernelLock: (path) => Promise.resolve(kernelLocks.has(path) ? 'held' : 'free'),
    };
  }

  stop(): void {
    for (const [file, holder] of this.machine.kernelLocks) if (holder === this) this.machine.kernelLocks.delete(file);
  }
}

describe('takeFolderLock, which locks a data directory for one process,', () => {
  it('rejects a second process while the holder lives, and names the holder', async () => {
    const machine = new Machine();
    await machine.take(11);

    const rejection = machine.take(12);

    await expect(rejection).rejects.toThrow(StoreInUseError);
    await expect(rejection).rejects.toMatchObject({ holder: { pid: 11, host: 'here' } });
    await expect(rejection).rejects.toThrow(
      /process 11 has held its lock since .* Tests do not need a folder: LeaderTestingModule/,
    );
  });

  it('rejects a second lock within one process', async () => {
    const machine = new Machine();
    await machine.take(11);

    await expect(machine.take(11)).rejects.toThrow(StoreInUseError);
  });

  it('acquires the lock again after each release, any number of times', async () => {
    const machine = new Machine();

    for (const pid of [11, 12, 11, 13]) await (await machine.take(pid)).release();

    await machine.take(14);
    await expect(machine.take(11)).rejects.toThrow(StoreInUseError);
  });

  it('takes over the lock from a dead holder and removes that holder’s lock files', async () => {
    const machine = new Machine();
    await machine.take(11);
    machine.dead.add(11);

    await machine.take(12);

    await expect(machine.take(13)).rejects.toMatchObject({ holder: { pid: 12 } });
    expect(machine.lockFiles()).toEqual([join('/data/log.lock-2'), join('/data/log.lock-2.released')]);
  });

  it('rejects a folder that another host holds, because the holder cannot be checked from here', async () => {
    const machine = new Machine();
    await machine.take(11, machine.disk, machine.table(11, 'other-host', 'other-boot'));
    machine.dead.add(11);

    await expect(machine.take(12)).rejects.toThrow(
      /host other-host.*If it is not, remove [\\/]data[\\/]log\.lock-1 and/,
    );
  });

  it('takes over from a killed holder after the host name has changed', async () => {
    const machine = new Machine();
    await machine.take(11, machine.disk, machine.table(11, 'name-of-yesterday'));
    machine.dead.add(11);

    await machine.take(12);

    await expect(machine.take(13)).rejects.toMatchObject({ holder: { pid: 12 } });
  });

  it('takes over the lock from a container that is gone, but not from a running container', async () => {
    const machine = new Machine();
    const first = new Container(machine, 'first');
    const second = new Container(machine, 'second');
    await machine.take(1, machine.disk, first.table());

    await expect(machine.take(1, machine.disk, second.table())).rejects.toMatchObject({ holder: { host: 'first' } });
    first.stop();
    await machine.take(1, machine.disk, second.table());

    await expect(machine.take(1, machine.disk, first.table())).rejects.toMatchObject({ holder: { host: 'second' } });
  });

  it.each([
    ['before this machine started', 1000, true],
    ['while this machine ran', -1000, false],
  ])(
    "takes over an old-format lock file with another host name only if it predates this machine's boot (lock taken %s)",
    async (_, bootedLaterMs, isTaken) => {
      const machine = new Machine();
      const since = '2026-01-01T00:00:00.000Z';
      const record = { pid: 11, host: 'name-of-yesterday', started: '11', boot: 'earlier', since, released: false };
      machine.disk.overwrite('/data/log.lock-1', Buffer.from(JSON.stringify(record)));
      const bootedAt = (): number => Date.parse(since) + bootedLaterMs;

      const taking = machine.take(12, machine.disk, {
        ...machine.table(12),
        bootedAt,
        isOwnDisk: () => Promise.resolve(true),
      });

      expect(await taking.then(Boolean, (error: unknown) => !(error instanceof StoreInUseError))).toBe(isTaken);
    },
  );

  it('checks whether a holder on Windows is alive by its named pipe, even if its pid was reused', async () => {
    const machine = new Machine();
    const pipes = new Set<string>();
    const take = (pid: number, host = 'here'): Promise<FolderLock> =>
      machine.take(pid, machine.disk, {
        self: () => ({ pid, host, started: undefined, boot: undefined }),
        look: () => ({ kind: 'running', started: undefined }),
        takeKernelLock: () => {
          pipes.add(`of-${pid}`);
          return Promise.resolve({ pipe: `of-${pid}`, release: () => Promise.resolve() });
        },
        queryPipeLock: (pipe) => Promise.resolve(host === 'here' && pipes.has(pipe) ? 'held' : 'free'),
      });
    await take(11);

    await expect(take(12)).rejects.toThrow(/process 11 has held its lock/);
    await expect(take(12, 'there')).rejects.toThrow(/process 11 on host here has held its lock/);
    pipes.delete('of-11');
    await expect(take(12)).resolves.toBeDefined();
  });

  it('rejects a lock file that it cannot parse', async () => {
    const machine = new Machine();
    machine.disk.overwrite('/data/log.lock-3', Buffer.from('{'));

    await expect(machine.take(12)).rejects.toThrow(/is not a valid lock file/);
  });

  it('can release the lock even when the disk is full', async () => {
    const machine = new Machine();
    const files = new FaultyFileOps(machine.disk);
    const lock = await machine.take(11, files);
    files.plan = ({ operation }) =>
      operation === 'create' || operation === 'write' ? { kind: 'fail', code: 'ENOSPC' } : undefined;

    await lock.release();

    await machine.take(12);
  });

  it('rejects a process that found the holder dead but then stalled, because another process has acquired the lock in the meantime', async () => {
    const machine = new Machine();
    await machine.take(11);
    machine.dead.add(11);
    const { promise: asleep, resolve: wake } = Promise.withResolvers<void>();
    const { promise: fellAsleep, resolve: isAsleep } = Promise.withResolvers<void>();
    const sleepy = new FaultyFileOps(machine.disk, ({ operation, ofOperation }) => {
      if (operation !== 'create' || ofOperation > 1) return undefined;
      isAsleep();
      return { kind: 'delay', until: asleep };
    });

    const late = machine.take(14, sleepy);
    await fellAsleep;
    await (await machine.take(12)).release();
    await machine.take(13);
    wake();

    await expect(late).rejects.toMatchObject({ name: 'StoreInUseError', holder: { pid: 13 } });
  });

  it('grants the lock to one process at a time when many contend while holders die or release it', async () => {
    for (let seed = 1; seed <= 150; seed++) {
      const violations = await contend(seed);
      expect({ seed, violations }).toEqual({ seed, violations: [] });
    }
  });
});

/**
 * Simulates processes that compete for the lock: they acquire it, hold it, and then release it or die. Random pauses
 * separate their file operations.
 */
async function contend(seed: number): Promise<string[]> {
  const random = seededRandom(seed);
  const machine = new Machine();
  const holders = new Set<number>();
  const violations: string[] = [];
  let grants = 0;
  const pause = async (): Promise<undefined> => {
    // Occasionally, a process pauses long enough for others to acquire the lock and die or release it several times.
    const turnsMax = random() < 0.05 ? 1000 : 12;
    for (let turns = Math.floor(random() * turnsMax); turns > 0; turns--) await Promise.resolve();
    return undefined;
  };
  const files = new FaultyFileOps(machine.disk, () => ({ kind: 'delay', until: pause() }));
  const live = async (pid: number): Promise<void> => {
    for (let attempt = 0; attempt < 3; attempt++) {
      const lock = await machine.take(pid, files).catch((error: unknown) => {
        if (error instanceof StoreInUseError) return undefined;
        throw error;
      });
      if (lock === undefined) continue;
      grants += 1;
      if (holders.size > 0) violations.push(`${pid} was granted the lock while ${[...holders]} held it`);
      holders.add(pid);
      await pause();
      await pause();
      holders.delete(pid);
      if (random() < 0.4) {
        machine.dead.add(pid);
        return;
      }
      await lock.release();
    }
  };

  await Promise.all([1, 2, 3, 4, 5].map(live));

  if (grants === 0) violations.push('nobody ever got it');
  return violations;
}
