import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import { campaignCalled, campaigns } from './campaigns.js';
import { specsOf } from './leader/run-specs.js';
import { plant } from './mutants/plant.js';
import { runTool } from './testing/run-tool.js';
import { inWorkspace } from './workspace.js';

describe.each(campaigns.filter(({ mutants }) => mutants.length > 0))(
  'the mutants of $name',
  ({ mutants, promises }) => {
    it.each(mutants)('$name: fits the code, and names its promise and its source', (mutant) => {
      const page = /^docs\/[\w-]+\.md/.exec(mutant.source)?.[0];

      expect(() => plant(mutant)).not.toThrow();
      expect(Object.keys(promises)).toContain(mutant.breaks);
      expect(page === undefined ? mutant.source !== '' : existsSync(inWorkspace(page))).toBe(true);
    });

    it('have different names', () => {
      expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
    });
  },
);

it('the entry in docs/testing.md is a campaign that runs, and catches its bug', async () => {
  const entry = /### Add a campaign.*?```ts\n(.*?)```/s.exec(readFileSync(inWorkspace('docs/testing.md'), 'utf8'))?.[1];
  const table = pathToFileURL(inWorkspace('tools/simulate/dist/campaigns.js'));
  const adding = `
    import { campaigns } from './campaigns.js';
    import { raftPromises } from './raft/promises.js';
    campaigns.push(${entry});`.replaceAll("'./", `'${new URL('.', table).href}`);
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(adding)}` };

  expect(await runTool(['snapshots', '--schedules', '2'], env)).toMatchObject({ exitCode: 0 });
  expect(await runTool(['mutants', 'snapshots', '--quick'], env)).toMatchObject({ exitCode: 0 });
});

it('the mutants of leader name specs that there are', () => {
  const files = campaignCalled('leader').mutants.flatMap((mutant) => specsOf(mutant).files);

  expect(files.filter((file) => !existsSync(file))).toEqual([]);
});
