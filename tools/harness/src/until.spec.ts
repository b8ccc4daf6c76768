import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { polling, until } from './until.js';

afterEach(() => void jest.useRealTimers());

describe('until', () => {
  it('resolves to the first value that is neither false nor undefined, even if it is falsy', async () => {
    const values = [false as const, undefined, 0, 1];

    expect(await until('a number', async () => values.shift())).toBe(0);
  });

  it('does not take null from an untyped probe for a result', async () => {
    await expect(until('a row', () => JSON.parse('null'), 10)).rejects.toThrow('Timed out');
  });

  it('times out with the description and the details, although timers are fake', async () => {
    jest.useFakeTimers();

    await expect(polling({ limitMs: 20, details: () => ['a', 'b'] })('a leader', () => false)).rejects.toThrow(
      'Timed out after 0.02 s waiting for: a leader\na\nb',
    );
  });

  it('quotes a condition that has no description', async () => {
    const queue = ['sale'];

    await expect(polling({ limitMs: 1 })(() => queue.length === 0)).rejects.toThrow('queue.length === 0');
  });

  it('rejects at once with the error of a probe', async () => {
    const error = new Error('refused');

    await expect(until(() => Promise.reject(error))).rejects.toBe(error);
  });

  it('retries errors if told to, and keeps the last one as the cause of a timeout', async () => {
    const retry = polling({ retriesErrors: true });
    const cause = new Error('refused');
    let calls = 0;

    expect(await retry('a response', async () => (++calls < 3 ? Promise.reject(cause) : 'ok'))).toBe('ok');
    await expect(retry('a response', () => Promise.reject(cause), 10)).rejects.toMatchObject({ cause });
  });
});
