import { describe, expect, it } from '@jest/globals';
import { RunningProgram } from './running-program.js';

describe('a running program [needs a POSIX shell]', () => {
  it('is ended together with the children of its script', async () => {
    const program = new RunningProgram('sh', ['-c', 'sleep 120 & echo ready >&2; wait']);
    await program.printed('ready');

    expect(await program.end('SIGKILL')).toBe('SIGKILL');
    // The child shares the output, which stays open while it lives.
    await program.closed;
  });

  it.each([
    ['ends', 'sh', /ended with 3 before it printed "ready"/],
    ['does not exist', './no-such-program', /ENOENT/],
  ])('fails a wait for its output if it %s', async (_, command, message) => {
    await expect(new RunningProgram(command, ['-c', 'exit 3']).printed('ready')).rejects.toThrow(message);
  });
});
