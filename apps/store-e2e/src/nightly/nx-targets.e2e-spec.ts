import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it, jest } from '@jest/globals';
import { taskGraph, workspace } from '../task-graph.js';

jest.setTimeout(400_000);

const tasksOf = async (command: string): Promise<string[]> => Object.keys((await taskGraph(command)).tasks.tasks);

describe('the task graph of Nx', () => {
  it('includes the unit tests of every project in nx test', async () => {
    const { graph, tasks } = await taskGraph('test');
    const projects = Object.entries(graph.nodes).filter(([, { data }]) => 'test' in data.targets);
    const tests = Object.keys(tasks.tasks).filter((task) => task.endsWith(':test'));

    expect(tests).toEqual(expect.arrayContaining(['raft:test', 'frontend:test', 'lab:test']));
    expect(tests.sort()).toEqual(projects.map(([name]) => `${name}:test`).sort());
  });

  it.each([
    ['apps/frontend', 'frontend', 'test'],
    ['apps/order', 'order', 'test'],
    ['apps/catalog', 'catalog', 'test'],
    ['libs/cache', 'cache', 'integration'],
  ])('runs each test of %s once, and those of its routes in %s:%s', (folder, project, routeTarget) => {
    const filesOf = (command: string): string[] =>
      execSync(`npx ${command} --listTests`, { cwd: workspace, encoding: 'utf8', stdio: 'pipe' })
        .split(/\r?\n/)
        .filter((line) => /^\S+\.spec\.ts$/.test(line));
    const filesIn = (target: string): string[] =>
      filesOf(`nx run ${project}:${target} --skipNxCache --excludeTaskDependencies`);
    const files = { test: filesIn('test'), integration: filesIn('integration') };

    expect(Object.values(files).flat().sort()).toEqual(filesOf(`jest -c ${folder}/jest.config.js`).sort());
    expect(files).toMatchObject({
      [routeTarget]: expect.arrayContaining([expect.stringMatching(/\.(module|interceptor)\.integration\.spec\.ts$/)]),
    });
  });

  it('has no TypeScript project that is missing from the root tsconfig.json, which npm test checks', async () => {
    const { references } = JSON.parse(readFileSync(new URL('../../../../tsconfig.json', import.meta.url), 'utf8'));
    const projects = Object.values((await taskGraph('test')).graph.nodes).filter(({ data }) => data.targets.typecheck);

    expect(projects.map(({ data }) => `./${data.root}`).sort()).toEqual(references.flatMap(Object.values).sort());
  });

  it('shows every project in apps as an application or as end-to-end tests, and every one in libs as a library', async () => {
    const projects = Object.values((await taskGraph('test')).graph.nodes);
    const typesOf = (root: RegExp): Set<string> =>
      new Set(projects.filter(({ data }) => root.test(data.root)).map(({ type }) => type));

    expect(typesOf(/^apps\/.*(?<!-e2e)$/)).toEqual(new Set(['app']));
    expect(typesOf(/-e2e$/)).toEqual(new Set(['e2e']));
    expect(typesOf(/^libs\//)).toEqual(new Set(['lib']));
  });

  it('selects the store’s tests and builds for a frontend edit, but no tests of the published libraries', async () => {
    const tasks = await tasksOf('affected -t test integration e2e --files=apps/frontend/src/main.ts');

    expect(tasks).toEqual(
      expect.arrayContaining([
        'frontend:test',
        'frontend:integration',
        'store-e2e:e2e',
        'frontend:build',
        'workspace:bundle',
      ]),
    );
    expect(tasks.filter((task) => /^(raft|leader|cache)(-e2e)?:(test|integration|e2e)$/.test(task))).toEqual([]);
  });

  it.each([
    ['docs:integration', 'libs/leader/src/index.ts'],
    ['lab:test', 'docs/reference/settings.md'],
    ['simulate:test', '.ci/prove'],
  ])(
    'treats a task as affected when a file that it reads outside its own project changes: task %s, file %s',
    async (task, file) => {
      expect(await tasksOf(`affected -t test integration --files=${file}`)).toContain(task);
    },
  );

  it('selects only the documentation checks for a Markdown edit', async () => {
    const tasks = await tasksOf(
      'affected -t test integration e2e --files=README.md,docs/cache/README.md,libs/leader/README.md',
    );

    expect(tasks.filter((task) => !task.endsWith(':build')).sort()).toEqual(['docs:integration', 'docs:test']);
  });
});
