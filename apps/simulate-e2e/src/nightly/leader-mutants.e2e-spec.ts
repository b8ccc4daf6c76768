import { describe, expect, it } from '@jest/globals';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { leaderMutants } from '@toystore/simulate/leader/mutants/leader-mutants';
import { runMutantSpecs } from '@toystore/simulate/leader/run-specs';

describe('the mutation testing of libs/leader', () => {
  it('reports each caught mutant with the test that caught it', async () => {
    const { output } = await runTool(['leader-mutants', '--only', 'older-fence-admitted']);

    expect(output).toContain('tests pass on the unchanged sources');
    expect(output).toMatch(
      /older-fence-admitted .* nest\/fencing\/durable-fences › DurableFences.* still rejects a lower term/,
    );
    expect(output).toContain('1 of 1 mutants caught.');
  });

  it('lets a harmless mutant survive, and throws for a mutant that does not compile or apply', async () => {
    const mutant = mutantCalled(leaderMutants, 'older-fence-admitted');
    const [file = '', rule = ''] = mutant.edits[0] ?? [];
    const run = (find: string, replace: string) => runMutantSpecs({ ...mutant, edits: [[file, find, replace]] });

    await expect(run(rule, `${rule} `)).resolves.toBeUndefined();
    await expect(run(rule, 'if (')).rejects.toThrow(/failed to run/);
    await expect(run('what nobody wrote', '')).rejects.toThrow(`${file} has no match for`);
    await expect(runMutantSpecs({ ...mutant, where: `${mutant.where} › nobody's` })).rejects.toThrow(
      'no test has such a title',
    );
  });

  it('applies a mutant in the child processes of a test too', async () => {
    await expect(runMutantSpecs(mutantCalled(leaderMutants, 'failed-disk-lives-on'))).resolves.toBeDefined();
  });
});
