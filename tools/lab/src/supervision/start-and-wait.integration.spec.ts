import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import type { ServiceSpec } from '../topology/store-topology.js';
import type { Readiness } from './readiness.js';
import { Supervisor } from './supervisor.js';

// The timeout is generous, because the tests start real processes and the machine may stall for seconds.
jest.setTimeout(120_000);

const staysUp = 'setInterval(() => {}, 1000);';
const exits = `console.error('EADDRINUSE'); process.exit(1);`;
const refused: Readiness = { ready: false, reason: 'the connection was refused' };

describe('Supervisor.startAndWait', () => {
  let folder: string;
  let supervisor: Supervisor;
  beforeEach(() => void (folder = temporaryFolder()));
  afterEach(() => supervisor.killAll());

  const isRunning = (name: string): boolean =>
    supervisor.services().some((service) => service.name === name && service.state === 'running');

  function supervise(scripts: Readonly<Record<string, string>>, probe: (name: string) => Readiness): void {
    const specs = Object.entries(scripts).map(([name, script]): ServiceSpec => {
      const entry = join(folder, `${name}.mjs`);
      writeFileSync(entry, script);
      const dataDir = join(folder, name);
      return { name, kind: 'order', nodeId: name, url: '', internalUrl: '', entry, dataDir, env: {} };
    });
    supervisor = new Supervisor({ specs, probe: ({ name }) => Promise.resolve(probe(name)) });
  }

  it('succeeds for a replica that responds but has no quorum', async () => {
    supervise({ a: staysUp }, (name) =>
      isRunning(name) ? { ready: false, reason: 'no leader', isListening: true } : refused,
    );

    expect(await supervisor.startAndWait(['a'])).toEqual([{ name: 'a', pid: expect.any(Number) }]);
  });

  it('fails when the process exits, even if another program responds on its port', async () => {
    supervise({ a: `setTimeout(() => { ${exits} }, 300);` }, () => ({ ready: true }));

    await expect(supervisor.startAndWait(['a'])).rejects.toThrow(/a ended .* exit code 1.*EADDRINUSE/s);
  });

  it('reports every process that exited, and those that keep running', async () => {
    supervise({ a: exits, b: staysUp, c: exits }, (name) =>
      name === 'b' && isRunning(name) ? { ready: true } : refused,
    );

    await expect(supervisor.startAndWait(['a', 'b', 'c'])).rejects.toThrow(/^a ended.*\nc ended.*\nb was started/s);
    expect(isRunning('b')).toBe(true);
  });

  it('fails for a process that does not respond in time, and leaves it running', async () => {
    supervise({ a: staysUp }, () => refused);

    await expect(supervisor.startAndWait(['a'], { limitMs: 100 })).rejects.toMatchObject({ code: 'not-ready' });
    expect(isRunning('a')).toBe(true);
  });
});
