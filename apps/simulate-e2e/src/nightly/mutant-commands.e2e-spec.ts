import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';
import { inWorkspace } from '@toystore/simulate/workspace';

describe('a planted bug', () => {
  it('is reported as surviving if no test catches it', async () => {
    const hunted = await runTool(['mutants', '--schedules', '0', '--only', 'session-table-not-in-snapshot']);

    expect(hunted).toMatchObject({ exitCode: 1, output: expect.stringContaining('SURVIVES') });
  });

  it('can be run with --without, which exits with 0 when a guarantee is violated', async () => {
    const run = await runTool(['cache', '--replay', '2', '--without', 'serves entries without a lease']);

    expect(run).toMatchObject({ exitCode: 0, output: expect.stringContaining('BROKEN: Fresh Reads') });
  });
});

it('the entry in docs/testing.md is a campaign that runs, and catches its bug', async () => {
  const entry = /### Add a campaign.*?```ts\n(.*?)```/s.exec(readFileSync(inWorkspace('docs/testing.md'), 'utf8'))?.[1];
  const table = pathToFileURL(inWorkspace('tools/simulate/dist/campaigns.js'));
  const adding = `
    import { campaigns } from './campaigns.js';
    import { raftGuarantees } from './raft/guarantees.js';
    campaigns.push(${entry});`.replaceAll("'./", `'${new URL('.', table).href}`);
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(adding)}` };

  expect(await runTool(['snapshots', '--schedules', '2'], env)).toMatchObject({ exitCode: 0 });
  expect(await runTool(['mutants', 'snapshots', '--quick'], env)).toMatchObject({ exitCode: 0 });
});
