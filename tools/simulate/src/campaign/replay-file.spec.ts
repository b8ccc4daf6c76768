import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { simulation } from '../raft/simulation.js';
import { readReplayFile, writeReplayFile } from './replay-file.js';
import { replay } from './replay.js';

describe('a replay file of a simulation schedule', () => {
  const folder = mkdtempSync(join(tmpdir(), 'simulate-'));

  afterAll(() => rmSync(folder, { recursive: true }));

  it('reproduces the same trace digest from the stored plan alone, without generating it from the seed', async () => {
    const plan = simulation.generate(31);
    const outcome = await simulation.run(plan);

    const path = await writeReplayFile(folder, simulation, { of: 'raft', seed: 31, plan, outcome });
    const file = await readReplayFile(path);

    expect(path).toBe(join(folder, 'raft-31.json'));
    expect((await simulation.run(file.plan as typeof plan)).digest).toBe(file.digest);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toHaveProperty('script.length', plan.faults.length);
  });

  it.each(['hash', 'traceDigest'])('is read if it calls its digest %s, as release 0.10.0 did', async (field) => {
    const path = join(folder, 'old.json');
    writeFileSync(path, JSON.stringify({ version: 1, plan: {}, [field]: 'abc' }));

    expect(await readReplayFile(path)).toEqual({ of: 'raft', plan: {}, digest: 'abc' });
  });

  it.each([
    ['of another kind', '{}', /is not a schedule written by/],
    ['that is truncated', '{"version":1,"pl', /is not a schedule .*JSON/],
    ['of a later format', '{"version":2,"plan":{}}', /its format is 2/],
    ['of an unknown simulation', '{"version":1,"of":"order","plan":{}}', /Did you mean 'orders'/],
    ['with an incomplete plan', '{"version":1,"plan":{}}', /cannot be run/],
  ])('is rejected with the reason if it cannot be replayed, such as a file %s', async (_, text, message) => {
    const path = join(folder, 'other.json');
    writeFileSync(path, text);

    await expect(replay(path, { lines: 0 })).rejects.toThrow(message);
  });
});
