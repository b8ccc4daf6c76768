import { readdir, readFile } from 'node:fs/promises';
import { expect, it } from '@jest/globals';

const source = new URL('../../../libs/leader/src/', import.meta.url);
const docs = new URL('../../../docs/leader/', source);

/**
 * Returns the examples in the README and the manual, keyed by the name in each block's info string, as in
 * `ts [counter]`. A code block without a name is an example that no spec runs.
 */
async function documentedExamples(): Promise<ReadonlyMap<string, string>> {
  const manual = (await readdir(docs)).filter((page) => page.endsWith('.md')).map((page) => new URL(page, docs));
  const pages = await Promise.all([new URL('../README.md', source), ...manual].map((page) => readFile(page, 'utf8')));
  const blocks = pages.flatMap((page) => [...page.matchAll(/```ts(?: \[([\w-]+)\])?\n([^]*?)```/g)]);
  const examples = new Map<string, string>();
  for (const [, name = 'without a name', block = ''] of blocks) {
    const code = normalizeCode(withoutFileHeader(block));
    if (examples.has(name) && examples.get(name) !== code) throw new Error(`Two examples ${name} differ.`);
    examples.set(name, code);
  }
  return examples;
}

/**
 * If a documentation example starts with a `// src/...` comment, removes that comment, the imports after it and the
 * `export` keywords. The spec that runs the example combines several such source files in one, so its copy of the code
 * lacks these parts.
 */
function withoutFileHeader(code: string): string {
  const header = /^\/\/ src\/\S+\n(?:import .*\n)*/;
  return header.test(code) ? code.replace(header, '').replaceAll(/^export /gm, '') : code;
}

/**
 * Returns the examples that the specs run, keyed by name. An example is the code between `// example: NAME` and `//
 * end`. If a name occurs several times, its parts are concatenated.
 */
async function examplesIn(specs: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const examples = new Map<string, string>();
  for (const spec of specs) {
    const text = await readFile(new URL(spec, source), 'utf8');
    for (const [, name = '', code = ''] of text.matchAll(/^ *\/\/ example: ([\w-]+)\n([^]*?)^ *\/\/ end$/gm))
      examples.set(name, (examples.get(name) ?? '') + normalizeCode(code));
  }
  return examples;
}

/**
 * Normalizes code for comparison. It removes whitespace and trailing commas, which a formatter chooses by line length,
 * and replaces the relative import of the package with the package's name.
 */
function normalizeCode(code: string): string {
  return code
    .replaceAll("'./index.js'", "'@quorumkit/leader'")
    .replaceAll(/\s+/g, '')
    .replaceAll(/,([)\]}])/g, '$1');
}

it('every example in the README and the manual of @quorumkit/leader matches the code that a spec runs', async () => {
  const specs = [
    'readme.integration.spec.ts',
    'manual.integration.spec.ts',
    'quick-start.integration.spec.ts',
    'jobs/nest/startup-schedules.integration.spec.ts',
    'testing/rollback.integration.spec.ts',
    'nest/fencing/readme-fences.integration.spec.ts',
    '../../../apps/leader-e2e/src/engines.e2e-spec.ts',
    '../../../apps/leader-e2e/src/fenced-update.e2e-spec.ts',
  ];
  // apps/packages-e2e reads these programs from the manual, and compiles them against the packed package.
  const compiledElsewhere = [
    'nightly-report',
    'digests',
    'quick-start-imports',
    'retries',
    'job-test',
    'later-job-test',
    'cls',
    'sentry',
    'sentry-cron',
    'mikro-orm',
    'pino',
    'observe',
    'transaction',
    'transaction-adapters',
  ];

  const documented = [...(await documentedExamples())].filter(([name]) => !compiledElsewhere.includes(name));

  expect(new Map(documented)).toEqual(await examplesIn(specs));
});
