import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

describe('several instances of one application', () => {
  it.each(['instances', 'instances --interleaved'])('%s: 200 schedules uphold every guarantee', async (command) => {
    expect(await runTool(`${command} --seed 1 --schedules 200`.split(' '))).toMatchObject({ exitCode: 0 });
  });
});
