import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { simulation } from '../raft/simulation.js';
import { readReplayFile, writeReplayFile } from './replay-file.js';
import { replay } from './replay.js';

describe('a replay file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'simulate-'));

  afterAll(() => rmSync(folder, { recursive: true }));

  it('reproduces the same digest without the plan generator', async () => {
    const plan = simulation.generate(31);
    const outcome = await simulation.run(plan);

    const path = await writeReplayFile(folder, simulation, { of: 'raft', seed: 31, plan, outcome });
    const file = await readReplayFile(path);

    expect(path).toBe(join(folder, 'seed-31.json'));
    expect((await simulation.run(file.plan as typeof plan)).digest).toBe(file.digest);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toHaveProperty('script.length', plan.faults.length);
  });

  it.each([
    ['of another kind', '{}', /is not a schedule written by/],
    ['that is cut short', '{"version":1,"pl', /is not a schedule .*JSON/],
    ['of a later format', '{"version":2,"plan":{}}', /its format is 2/],
    ['of an unknown campaign', '{"version":1,"of":"order","plan":{}}', /Did you mean 'orders'/],
    ['with half a plan', '{"version":1,"plan":{}}', /cannot be run/],
  ])('%s is rejected', async (_, text, message) => {
    const path = join(folder, 'other.json');
    writeFileSync(path, text);

    await expect(replay(path, { lines: 0 })).rejects.toThrow(message);
  });
});
