import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { endProcess } from './end-process.js';

describe('endProcess', () => {
  afterEach(() => void jest.restoreAllMocks());

  it('exits only after stdout and stderr have been flushed', () => {
    const exit = jest.spyOn(process, 'exit').mockImplementation((() => undefined) as never);
    const written: (() => void)[] = [];
    for (const output of [process.stdout, process.stderr])
      jest
        .spyOn(output, 'write')
        .mockImplementation(((_text: string, done: () => void) => written.push(done)) as never);

    endProcess();
    written[0]!();
    const endedEarly = exit.mock.calls.length;
    written[1]!();

    expect([endedEarly, exit.mock.calls.length]).toEqual([0, 1]);
  });
});
