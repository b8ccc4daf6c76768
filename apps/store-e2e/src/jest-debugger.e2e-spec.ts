import { once } from 'node:events';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { spawnGroup } from '@toystore/harness';
import { Debugger } from './debugger.js';
import { until } from './store-under-test.js';
import { workspace } from './task-graph.js';

// The compiler removes the interface, so the lines of the test move.
const spec = `
interface Toy {
  price: number;
}
debugger;
it('raises a price', () => {
  const toy: Toy = { price: 1 };
  toy.price = 2;
  toy.price = 3;
  expect(toy.price).toBe(3);
});
`;
let project: string;
let file: string;

beforeAll(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), 'toystore-debugger-')));
  file = join(project, 'src/price.spec.ts');
  mkdirSync(join(project, 'src'));
  writeFileSync(file, spec);
  symlinkSync(join(workspace, 'node_modules'), join(project, 'node_modules'), 'junction');
  const preset = JSON.stringify(join(workspace, 'jest.preset.js'));
  writeFileSync(join(project, 'jest.config.js'), `module.exports = { ...require(${preset}), reporters: ['default'] };`);
});

afterAll(() => rmSync(project, { recursive: true }));

describe('a debugger that is attached to Jest', () => {
  it.each([
    ['runs in one process', ['--experimental-vm-modules'], 1],
    ['restarts itself', [], 2],
  ])('stops at a line of TypeScript, and Node.js keeps its flags, if Jest %s', async (_, flags, processes) => {
    const node = [...flags, '--expose-gc', `--inspect-brk=127.0.0.1:${await freePort()}`];
    const options = { cwd: project, env: { PATH: process.env['PATH'] } };
    const jest = spawnGroup(process.execPath, [...node, 'node_modules/jest/bin/jest.js', '--runInBand'], options);
    const exited = once(jest, 'exit');
    let output = '';
    jest.stderr.on('data', (text) => (output += String(text)));
    const attach = async (index: number) => {
      const url = () => output.match(/(?<=listening on )ws:\S+(?=\s)/g)?.[index];
      await until('the inspector listens', async () => url() !== undefined);
      const client = await Debugger.attach(url() as string);
      await client.resume();
      return client;
    };
    try {
      if (processes === 2) await attach(0);
      const client = await attach(processes - 1);
      await client.untilPaused();
      await client.breakAt(file, 'price = 3');
      await client.resume();

      expect(await client.evaluate('[toy.price, typeof gc]')).toEqual([2, 'function']);
      client.detach();
      expect(await exited).toEqual([0, null]);
    } finally {
      if (jest.exitCode === null) process.kill(-(jest.pid as number), 'SIGKILL');
    }
  });
});
