import { describe, expect, it } from '@jest/globals';
import { simulation } from './simulation.js';
import { themes } from './themes.js';

describe('the generated schedules for simulating the cache’s real Nest modules', () => {
  it('cover every kind of scenario within the 300 seeds that CI runs, and are the same for the same seed', () => {
    const generated = Array.from({ length: 300 }, (_, offset) => simulation.generate(1 + offset));

    expect(new Set(generated.map(({ theme }) => theme))).toEqual(new Set(themes.map(({ name }) => name)));
    expect(simulation.generate(1)).toEqual(generated[0]);
  });
});
