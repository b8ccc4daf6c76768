import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const libraries = readdirSync(join(root, 'libs'));

type Case = readonly [title: string, file: string, code: string, complaint?: string];

const wire = 'leader/src/wire/calls/a.ts';
const upwards = 'wire may not import group';
const demonstration = "await import('@toystore/demo/message-trace');";
const tool = '../tools/bench/src/a.ts';
const impure = [
  ['Date.now()', "Unexpected use of 'Date'"],
  ['globalThis.Date.now()', "Unexpected use of 'globalThis'"],
  ['Promise.resolve()', "Unexpected use of 'Promise'"],
  ['export const a = async () => 1', 'no promise'],
  ["import('./b.js')", 'no promise'],
  ["export { Client } from 'pg'", 'no npm package'],
  ["import 'os'", 'no Node.js API'],
] as const;
const cases: readonly Case[] = [
  ['allow an import from a lower layer', wire, "import '../../primitives/b.js';"],
  ['allow a subfolder that is named like a higher layer', wire, "import '../group/b.js';"],
  ['allow a spec file to import any layer', 'leader/src/wire/a.spec.ts', "import '../nest/b.js';"],
  ['reject an import from a higher layer', wire, "import '../../group/b.js';", upwards],
  ['reject a type from a higher layer', wire, "import type { _B } from '../../group/b.js';", upwards],
  ['reject an inline type from a higher layer', wire, "export type A = import('../../group/b.js').B;", upwards],
  ['reject a re-export from a higher layer', wire, "export { b } from '../../group/b.js';", upwards],
  ['reject a dynamic import from a higher layer', wire, "await import('../../group/b.js');", upwards],
  ['reject bypassing the layers through index.ts', wire, "import '../../index.js';", 'wire may not import index'],
  [
    'reject an import between folders of the same layer',
    'leader/src/engines/a.ts',
    "import '../directory/b.js';",
    'engines may not',
  ],
  ...impure.flatMap(([code, complaint]): Case[] => [
    [`reject ${code} in the consensus core`, 'raft/src/election/a.ts', code, complaint],
    [`reject ${code} in the core of the cache`, 'cache/src/core/a.ts', code, complaint],
    [`allow ${code} outside the cores`, 'cache/src/postgres/a.ts', code],
  ]),
  [
    'reject importing the demo package in a service',
    '../apps/order/src/a.ts',
    demonstration,
    'must not import the demo',
  ],
  [
    'allow importing the demo package in the root module of a service',
    '../apps/order/src/app.module.ts',
    demonstration,
  ],
  ['allow importing a supported public export', tool, "export { Election } from '@quorumkit/leader';"],
  ['allow a name from an internal entry point', tool, "export { SystemClock } from '@quorumkit/leader/internal';"],
  [
    'reject an internal entry point in a service',
    '../apps/order/src/app.module.ts',
    "export type { Leader } from '@quorumkit/leader/internal';",
    'Use a supported name',
  ],
  ...libraries.map((name): Case => [
    `reject a folder that is assigned to no layer in ${name}`,
    `${name}/src/new/a.ts`,
    '',
    'no layer',
  ]),
];

// The script runs in a separate process, so that ESLint loads the configurations as it does for `npm run lint`.
const lintCases = `
  import { ESLint } from 'eslint';
  const eslint = new ESLint({ ruleFilter: ({ ruleId }) => !ruleId.startsWith('@nx/') });
  const complaints = {};
  for (const [title, file, code] of JSON.parse(process.argv[1])) {
    const [{ messages }] = await eslint.lintText(code, { filePath: 'libs/' + file });
    complaints[title] = messages.map(({ message }) => message);
  }
  console.log(JSON.stringify(complaints));
`;

describe('the lint rules for libraries', () => {
  let complaints: Record<string, readonly string[]>;

  beforeAll(() => {
    const args = ['--input-type=module', '--eval', lintCases, JSON.stringify(cases)];
    complaints = JSON.parse(execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }));
  });

  it.each(cases.map(([title, , , complaint]) => ({ title, complaint })))('$title', ({ title, complaint }) => {
    expect(complaints[title]).toEqual(complaint === undefined ? [] : [expect.stringContaining(complaint)]);
  });
});
