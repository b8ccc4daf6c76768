import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Deadlines } from './deadlines.js';

afterEach(() => void jest.useRealTimers());

describe('Deadlines', () => {
  it('runs callbacks in deadline order, never early, and not after they are cancelled', () => {
    jest.useFakeTimers();
    const deadlines = new Deadlines();
    const startedAt = performance.now();
    const fired: [string, number][] = [];
    const fire = (name: string) => () => void fired.push([name, performance.now() - startedAt]);

    deadlines.after(90, fire('second'));
    deadlines.after(30, fire('first'));
    deadlines.after(30, fire('called off'))();
    deadlines.after(Infinity, fire('never'));
    jest.advanceTimersByTime(1000);

    expect(fired.map(([name]) => name)).toEqual(['first', 'second']);
    expect(fired[0]?.[1]).toBeGreaterThanOrEqual(30);
    expect(fired[1]?.[1]).toBeGreaterThanOrEqual(90);
  });

  it('still runs a callback after others with the same deadline were added and cancelled', async () => {
    const deadlines = new Deadlines();
    for (let count = 0; count < 10; count++) deadlines.after(40, () => undefined)();

    await new Promise<void>((resolve) => void deadlines.after(40, resolve));
  });
});
