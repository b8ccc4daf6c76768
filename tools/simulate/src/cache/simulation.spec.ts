import { describe, expect, it } from '@jest/globals';
import { simulation } from './simulation.js';
import { themes } from './themes.js';

describe('the generated schedules for simulating the cache’s real classes', () => {
  it('cover every kind of scenario within 300 seeds, and are the same for the same seed', () => {
    const generated = Array.from({ length: 300 }, (_, offset) => simulation.generate(1 + offset));

    expect(new Set(generated.map((plan) => 'theme' in plan && plan.theme))).toEqual(
      new Set(themes.map(({ name }) => name)),
    );
    expect(simulation.generate(1)).toEqual(generated[0]);
  });
});
