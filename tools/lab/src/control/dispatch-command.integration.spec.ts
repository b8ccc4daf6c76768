import 'reflect-metadata';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { runningTasks, TaskFile } from '../serve/task-file.js';
import { startStore } from '../store/start-store.js';
import { findFreeBasePort } from '../topology/free-ports.js';
import { storeTopology } from '../topology/store-topology.js';
import { ControlServer } from './control-server.js';
import { dispatchCommand } from './dispatch-command.js';
import type { LabCommand } from './lab-command.js';
import { claimLabFile } from './lab-file.js';

describe('a lab command on a store that nx serve runs', () => {
  const ownName = `nx-serve-${process.pid}.json`;
  let dataDir: string;
  let basePort: number;
  let file: TaskFile;
  beforeEach(async () => {
    dataDir = temporaryFolder();
    basePort = await findFreeBasePort();
    file = new TaskFile(dataDir, storeTopology({ basePort, dataDir, repoRoot: dataDir }), {});
    file.recordRun('frontend', process.pid);
  });

  it('lists the processes at the port of the task, and those without a task as dead', async () => {
    expect(await dispatchCommand(dataDir, { kind: 'status' })).toMatchObject({
      services: [
        ...['catalog', 'order-1', 'order-2', 'order-3'].map((name) => ({ name, state: 'dead' })),
        { name: 'frontend', state: 'running', pid: process.pid, url: `http://127.0.0.1:${basePort}` },
      ],
    });
  });

  it.each<LabCommand>([
    { kind: 'kill', name: 'order-1', signal: 'SIGKILL' },
    { kind: 'start' },
    { kind: 'pause', name: 'order-1' },
    { kind: 'resume', name: 'order-1' },
    { kind: 'cut', a: 'leader', b: 'replicas', oneWay: false, refuse: false },
    { kind: 'heal' },
    { kind: 'fault', name: 'leader', order: { kind: 'show' } },
    { kind: 'mend' },
    { kind: 'down' },
    { kind: 'export', file: '/backup', down: true },
  ])('reports that %j needs the supervisor', async (command) => {
    await expect(dispatchCommand(dataDir, command)).rejects.toThrow(/needs the lab's supervisor, but nx serve runs/);
  });

  it('goes to a supervisor in the same folder only while that supervisor runs', async () => {
    const lab = new ControlServer(() => Promise.resolve({ started: [] }));
    const controlUrl = await lab.listen();
    claimLabFile(dataDir, { pid: process.pid, controlUrl, token: lab.token, storeUrl: '', startedAt: '' });

    const response = await dispatchCommand(dataDir, { kind: 'start' }).finally(() => lab.close());

    expect(response).toEqual({ started: [] });
    await expect(dispatchCommand(dataDir, { kind: 'start' })).rejects.toThrow('nx serve runs');
  });

  it('starts no second store in the folder', async () => {
    await expect(startStore({ dataDir }).then((store) => store.stop())).rejects.toThrow(/^nx serve .* already runs/);
  });

  it('does not reach the store through a copy of its folder', () => {
    const copy = temporaryFolder();

    cpSync(dataDir, copy, { recursive: true });

    expect(runningTasks(copy)).toEqual([]);
  });

  it('ignores incomplete files and those of killed tasks whose pid was reused, and the next task removes them', () => {
    const task = JSON.parse(readFileSync(join(dataDir, ownName), 'utf8')) as object;
    file.remove();
    writeFileSync(join(dataDir, 'nx-serve-1.json'), JSON.stringify({ ...task, start: 'earlier' }));
    writeFileSync(join(dataDir, 'nx-serve-2.json'), '');

    expect(runningTasks(dataDir)).toEqual([]);
    file.recordRun('frontend', process.pid);
    expect(readdirSync(dataDir)).toEqual([ownName]);
  });
});
