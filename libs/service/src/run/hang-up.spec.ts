import { describe, expect, it } from '@jest/globals';

import { type HangUp, hangUpOf } from './hang-up.js';

describe('hangUpOf (decides whether SIGHUP means that the terminal was closed)', () => {
  it.each<[string, readonly number[], NodeJS.Platform, HangUp]>([
    ['in a terminal', [0, 1, 2], 'darwin', 'terminal-closed'],
    ['with the output piped to another program', [0, 2], 'darwin', 'terminal-closed'],
    ['with the output redirected on Linux', [0], 'linux', 'terminal-closed'],
    ['under nohup or systemd on Linux', [], 'linux', 'detached'],
    ['under nohup on macOS', [0], 'darwin', 'detached'],
    ['on Windows, even with redirected streams', [], 'win32', 'terminal-closed'],
  ])(
    'assumes a closed terminal only on Windows or if the process was attached to a terminal (a process that runs %s)',
    (_, terminals, platform, hangUp) => {
      expect(hangUpOf(terminals, platform)).toBe(hangUp);
    },
  );
});
