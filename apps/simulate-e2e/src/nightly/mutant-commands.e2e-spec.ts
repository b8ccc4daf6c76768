import { pathToFileURL } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { inWorkspace } from '@toystore/simulate/workspace';

describe('a bug injected by the simulate command (a mutant)', () => {
  it('is reported as surviving if no test catches it', async () => {
    const run = await runTool(['mutants', '--schedules', '0', '--only', 'session-table-not-in-snapshot']);

    expect(run).toMatchObject({ exitCode: 1, output: expect.stringContaining('SURVIVES') });
  });

  it('can be selected with --without, and the command exits with 0 when the bug violates a guarantee as expected', async () => {
    const run = await runTool(['cache', '--replay', '5', '--without', 'serves entries without a lease']);

    expect(run).toMatchObject({ exitCode: 0, output: expect.stringContaining('BROKEN: Fresh Reads') });
  });
});

it('adding a simulation to the `campaigns` table gives it a CLI command and includes it in mutation testing', async () => {
  const entry = `{
    name: 'snapshots',
    description: 'The consensus core with hardly any log.',
    world: 'virtual',
    faults: 'those of raft',
    shoppers: 'those of raft',
    guarantees: raftGuarantees,
    mutants: [{
      name: 'old-state-kept',
      description: 'A snapshot replaces the log and leaves the old state.',
      rule: 'An installed snapshot replaces the state.',
      source: 'Raft §7',
      breaks: 'State Machine Safety',
      edits: [['libs/raft/dist/snapshot/install-snapshot.js', 'raft.out.restore = snapshot;', '']],
    }],
    async simulation() {
      const { simulation: raft } = await import('./raft/simulation.js');
      return {
        ...raft,
        generate(seed) {
          const plan = raft.generate(seed);
          return { ...plan, group: { ...plan.group, snapshotEvery: 3 } };
        },
      };
    },
  }`;
  const table = pathToFileURL(inWorkspace('tools/simulate/dist/campaigns.js'));
  const adding = `
    import { campaigns } from './campaigns.js';
    import { raftGuarantees } from './raft/guarantees.js';
    campaigns.push(${entry});`.replaceAll("'./", `'${new URL('.', table).href}`);
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(adding)}` };

  expect(await runTool(['snapshots', '--schedules', '2'], env)).toMatchObject({ exitCode: 0 });
  expect(await runTool(['mutants', 'snapshots', '--quick'], env)).toMatchObject({ exitCode: 0 });
});
