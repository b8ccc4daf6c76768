import { describe, expect, it } from '@jest/globals';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { leaderMutants } from '@toystore/simulate/leader/mutants/leader-mutants';
import { huntWithSpecs } from '@toystore/simulate/leader/run-specs';

describe('the mutants of libs/leader', () => {
  it('catches one, and says by which test', async () => {
    const { output } = await runTool(['leader-mutants', '--only', 'older-fence-admitted']);

    expect(output).toContain('tests pass on the unchanged sources');
    expect(output).toMatch(
      /older-fence-admitted .* nest\/fencing\/durable-fences › DurableFences refuses a lower term/,
    );
    expect(output).toContain('1 of 1 mutants caught.');
  });

  it('lets one survive that breaks nothing, and takes none for caught that does not load, or fits no more', async () => {
    const mutant = mutantCalled(leaderMutants, 'older-fence-admitted');
    const [file = '', rule = ''] = mutant.edits[0] ?? [];
    const hunted = (find: string, replace: string) => huntWithSpecs({ ...mutant, edits: [[file, find, replace]] });

    await expect(hunted(rule, `${rule} `)).resolves.toBeUndefined();
    await expect(hunted(rule, 'if (')).rejects.toThrow(/failed to run/);
    await expect(hunted('what nobody wrote', '')).rejects.toThrow(`${file} has no match for`);
    await expect(huntWithSpecs({ ...mutant, where: `${mutant.where} › nobody's` })).rejects.toThrow(
      'no test has such a title',
    );
  });

  it('reach the processes that a spec starts', async () => {
    await expect(huntWithSpecs(mutantCalled(leaderMutants, 'failed-disk-lives-on'))).resolves.toBeDefined();
  });
});
