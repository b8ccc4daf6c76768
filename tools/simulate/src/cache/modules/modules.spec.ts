import { describe, expect, it } from '@jest/globals';
import { runTool } from '../../testing/run-tool.js';
import { simulation } from './simulation.js';
import { themes } from './themes.js';

const seed = process.env['CACHE_INTERLEAVING_SEED'] ?? '1';
const runs = process.env['CACHE_INTERLEAVING_RUNS'] ?? '100';

describe(`the real modules, one message at a time, from seed ${seed} on`, () => {
  it(`keep every promise in ${runs} histories`, async () => {
    const { exitCode, complaints } = await runTool(['cache-modules', '--seed', seed, '--schedules', runs]);

    expect({ exitCode, complaints }).toEqual({ exitCode: 0, complaints: '' });
  });

  it('meet every theme in the histories of CI, and the same ones each time', () => {
    const drawn = Array.from({ length: 300 }, (_, offset) => simulation.draw(1 + offset));

    expect(new Set(drawn.map(({ theme }) => theme))).toEqual(new Set(themes.map(({ name }) => name)));
    expect(simulation.draw(1)).toEqual(drawn[0]);
  });
});
