import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

describe('the simulation of caches on several instances of one application', () => {
  it.each(['instances', 'instances --interleaved'])(
    'finds no violation of a guarantee in 200 random fault schedules (command: simulate %s)',
    async (command) => {
      expect(await runTool(`${command} --seed 1 --schedules 200`.split(' '))).toMatchObject({ exitCode: 0 });
    },
  );

  it('finds none in 60 schedules with nested loads', async () => {
    expect(await runTool('instances --nested --seed 1 --schedules 60'.split(' '))).toMatchObject({ exitCode: 0 });
  });
});
