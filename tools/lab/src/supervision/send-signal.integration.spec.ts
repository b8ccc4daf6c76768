import { describe, expect, it, jest } from '@jest/globals';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { requirePausing, sendSignal } from './send-signal.js';

jest.setTimeout(120_000);

const orphanGuard = new URL('../../preload/orphan-guard.mjs', import.meta.url).href;

/** Starts a child with the supervisor's preload script (the orphan guard), and resolves when it has run `script`. */
async function guarded(script: string): Promise<ChildProcess> {
  const program = `${script}; setTimeout(() => {}, 60_000); process.send('ready')`;
  const child = spawn(process.execPath, [`--import=${orphanGuard}`, '--input-type=module', '-e', program], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  await once(child, 'message');
  return child;
}

describe('sendSignal on Windows', () => {
  it.each(['SIGTERM', 'SIGINT'] as const)("runs the child's handler for %s without calling kill", async (signal) => {
    const child = await guarded(`process.on('${signal}', () => process.exit(7))`);

    sendSignal(child, signal, 'win32');

    expect([child.killed, ...(await once(child, 'exit'))]).toEqual([false, 7, null]);
  });

  it('terminates a process that has not installed a signal handler yet', async () => {
    const child = await guarded('');

    sendSignal(child, 'SIGTERM', 'win32');

    expect(await once(child, 'exit')).toEqual(process.platform === 'win32' ? [1, null] : [null, 'SIGTERM']);
  });

  it('rejects a signal that has no equivalent on Windows', () => {
    expect(() => sendSignal({} as ChildProcess, 'SIGABRT', 'win32')).toThrow(/SIGABRT cannot be sent on Windows/);
  });
});

describe('requirePausing', () => {
  it('throws on Windows, which cannot pause processes, and not on macOS', () => {
    expect(() => requirePausing('win32')).toThrow(/cannot be paused or resumed on Windows/);
    expect(() => requirePausing('darwin')).not.toThrow();
  });
});
