import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Interrupts, type InterruptSignal } from './interrupts.js';

describe('Interrupts (signal handling for command-line tools)', () => {
  const signals = ['SIGINT', 'SIGTERM'] as const;
  let nowMs: number;
  let exit: jest.SpiedFunction<typeof process.exit>;
  beforeEach(() => {
    nowMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
    exit = jest.spyOn(process, 'exit').mockImplementation((() => undefined) as never);
  });
  afterEach(() => {
    for (const name of signals) process.removeAllListeners(name);
    jest.restoreAllMocks();
  });

  const send = (name: InterruptSignal, afterMs = 0): void => {
    nowMs += afterMs;
    process.emit(name, name);
  };

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('aborts its AbortSignal and sets the exit code at the first %s, without exiting', (name, exitCode) => {
    const onFirst = jest.fn();
    const interrupts = new Interrupts({ onFirst });
    const before = [interrupts.signal.aborted, interrupts.exitCode];

    send(name);

    expect(before).toEqual([false, undefined]);
    expect([interrupts.signal.aborted, interrupts.exitCode]).toEqual([true, exitCode]);
    expect(onFirst.mock.calls).toEqual([[name]]);
    expect(exit).not.toHaveBeenCalled();
  });

  it('ignores a second SIGINT within one second, because npm forwards a duplicate, and exits at a later SIGINT', () => {
    const onFirst = jest.fn();
    new Interrupts({ onFirst });

    send('SIGINT');
    send('SIGINT', 999);
    const exitedEarly = exit.mock.calls.length;
    send('SIGINT', 1);

    expect([onFirst.mock.calls.length, exitedEarly]).toEqual([1, 0]);
    expect(exit).toHaveBeenCalledWith(130);
  });

  it('aborts its AbortSignal when the terminal is closed, and does not exit at a second hang-up', () => {
    const interrupts = new Interrupts({ onFirst: () => undefined });

    interrupts.hangUp();
    nowMs += 5_000;
    interrupts.hangUp();

    expect([interrupts.signal.aborted, interrupts.exitCode]).toEqual([true, 129]);
    expect(exit).not.toHaveBeenCalled();
  });

  it('calls the onAgain callback, if there is one, instead of exiting at the second signal', () => {
    const onAgain = jest.fn();
    new Interrupts({ onFirst: () => undefined, onAgain });

    send('SIGINT');
    send('SIGTERM', 1_000);

    expect(onAgain.mock.calls).toEqual([['SIGTERM']]);
    expect(exit).not.toHaveBeenCalled();
  });
});
