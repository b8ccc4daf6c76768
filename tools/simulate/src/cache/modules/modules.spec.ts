import { describe, expect, it } from '@jest/globals';
import { simulation } from './simulation.js';
import { themes } from './themes.js';

describe('the real modules, one message at a time,', () => {
  it('meet every theme in the histories of CI, and the same ones each time', () => {
    const drawn = Array.from({ length: 300 }, (_, offset) => simulation.draw(1 + offset));

    expect(new Set(drawn.map(({ theme }) => theme))).toEqual(new Set(themes.map(({ name }) => name)));
    expect(simulation.draw(1)).toEqual(drawn[0]);
  });
});
